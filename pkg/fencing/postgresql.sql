-- Copyright The lease-coordinator Authors.
--
-- Licensed under the Apache License, Version 2.0 (the "License");
-- you may not use this file except in compliance with the License.
-- You may obtain a copy of the License at
--
--     http://www.apache.org/licenses/LICENSE-2.0
--
-- Unless required by applicable law or agreed to in writing, software
-- distributed under the License is distributed on an "AS IS" BASIS,
-- WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
-- See the License for the specific language governing permissions and
-- limitations under the License.

DO $schema$
DECLARE
  body CONSTANT text := $$
BEGIN
  IF current_setting('idle_in_transaction_session_timeout') = '0' THEN
    PERFORM set_config('idle_in_transaction_session_timeout', '5s', true);
  END IF;
  -- ON CONFLICT would lock the row even for a token that it refuses.
  IF EXISTS (SELECT FROM lease_fencing WHERE lease = NEW.lease AND token > NEW.token) THEN
    RETURN NULL;
  END IF;
  PERFORM pg_advisory_xact_lock_shared(hashtext(NEW.lease), hashtext(NEW.token::text));
  IF NOT EXISTS (SELECT FROM lease_fencing WHERE lease = NEW.lease AND token >= NEW.token) THEN
    PERFORM pg_terminate_backend(pid) FROM pg_locks
    WHERE locktype = 'advisory' AND objsubid = 2 AND pid <> pg_backend_pid()
      AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
      AND classid = hashtext(NEW.lease)::oid AND objid <> hashtext(NEW.token::text)::oid;
  END IF;
  RETURN NEW;
END $$;
  table_name CONSTANT text := quote_ident(current_schema()) || '.lease_fencing';
  callers_timeout CONSTANT text := current_setting('lock_timeout');
  deadline CONSTANT timestamptz := clock_timestamp() + nullif(callers_timeout, '0')::interval;
  schema_depends_on_role CONSTANT boolean := current_setting('search_path') LIKE '%$user%';
  installed_body text;
  attempt interval := '1s';
BEGIN
  LOOP
    BEGIN
      -- A lookup by name would remember across the wait below that there was no table.
      SELECT prosrc INTO installed_body FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid AND proname = 'lease_fencing_evict'
      WHERE tgname = 'evict' AND tgenabled IN ('O', 'A')
        AND (pg_identify_object_as_address('pg_class'::regclass, tgrelid, 0)).object_names = ARRAY[current_schema()::text, 'lease_fencing'];
    EXCEPTION WHEN insufficient_privilege THEN
      installed_body := NULL;
    END;
    -- With nothing to change, take no lock, and let a role pass that does not own the table.
    EXIT WHEN translate(installed_body, E' \t\r\n', '') = translate(body, E' \t\r\n', '');
    BEGIN
      IF NOT pg_try_advisory_xact_lock(hashtext(CASE WHEN schema_depends_on_role THEN 'public.lease_fencing' ELSE table_name END)) THEN
        RAISE lock_not_available USING MESSAGE = 'another session is changing ' || table_name;
      END IF;
      IF schema_depends_on_role THEN
        IF EXISTS (SELECT FROM pg_tables WHERE tablename = 'lease_fencing' AND schemaname <> current_schema()) THEN
          RAISE 'another schema has a table lease_fencing, and a second one would accept stale tokens'
            USING HINT = 'Name the schema that all leaders share: ALTER ROLE ... SET search_path = ...';
        END IF;
      END IF;
      -- Leaders queue behind a request for the table's lock, so withdraw it soon, and ask for longer next time.
      attempt := greatest(least(attempt, deadline - clock_timestamp(), '1 day'), '1ms');
      PERFORM set_config('lock_timeout', ceil(1000 * extract(epoch FROM attempt)) || 'ms', true);
      attempt := 2 * attempt;
      CREATE TABLE IF NOT EXISTS lease_fencing (
        lease text PRIMARY KEY,
        token numeric(39) NOT NULL
      );
      EXECUTE 'CREATE OR REPLACE FUNCTION lease_fencing_evict() RETURNS trigger LANGUAGE plpgsql AS ' || quote_literal(body);
      IF installed_body IS NULL THEN
        -- A dump is restored with an empty search_path, in which the function would not find the table.
        CREATE OR REPLACE TRIGGER evict BEFORE INSERT ON lease_fencing FOR EACH ROW WHEN (current_schema() IS NOT NULL)
          EXECUTE FUNCTION lease_fencing_evict();
      END IF;
      PERFORM set_config('lock_timeout', callers_timeout, true);
      EXIT;
    EXCEPTION WHEN lock_not_available OR unique_violation OR duplicate_table THEN
      IF clock_timestamp() > deadline THEN
        RAISE;
      END IF;
      PERFORM pg_sleep(0.5);
    END;
  END LOOP;
END $schema$;
