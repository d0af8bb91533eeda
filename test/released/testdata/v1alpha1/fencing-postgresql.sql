CREATE TABLE lease_fencing (lease text PRIMARY KEY, token numeric(39) NOT NULL);
INSERT INTO lease_fencing VALUES ('default/app', 4711);
