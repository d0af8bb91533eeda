CREATE TABLE IF NOT EXISTS lease_fencing (
  lease TEXT PRIMARY KEY NOT NULL,
  token INTEGER NOT NULL
) STRICT;
INSERT INTO lease_fencing VALUES ('default/app', 4711);
