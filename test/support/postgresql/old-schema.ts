/** A source as RDS has it, and an application's schema with what years leave in one. */
import { sourceLogin } from '../../../lab/cluster/standby.ts';
import { literal } from '../../../src/lib/postgresql-quote.ts';

export const adminLogin = { username: 'master', password: 'S3cret-master-40c1' } as const;

/** As in docs/postgresql/source.md. Before version 16, only RDS lets a role subscribe that is no superuser. */
export const sourceAccounts = `CREATE ROLE master LOGIN CREATEROLE CREATEDB REPLICATION PASSWORD '${adminLogin.password}' IN ROLE shop, pg_signal_backend;
  DO 'BEGIN GRANT pg_create_subscription TO master; EXCEPTION WHEN undefined_object THEN ALTER ROLE master SUPERUSER; END';
  CREATE ROLE mover LOGIN REPLICATION PASSWORD ${literal(sourceLogin.password)} IN ROLE shop;`;

/** For the superuser, in the database shop, whose owner is the role shop. */
export const oldSchema = `
  CREATE EXTENSION citext;
  CREATE ROLE "read ers"; CREATE ROLE ann LOGIN PASSWORD 'S3cret-ann-77b2' IN ROLE "read ers" CONNECTION LIMIT 9;
  ALTER ROLE ann SET search_path = "Odd's", public; ALTER DATABASE shop SET work_mem = '9MB';
  SET ROLE shop;
  CREATE SCHEMA "Odd's"; GRANT USAGE ON SCHEMA "Odd's" TO "read ers";
  ALTER DEFAULT PRIVILEGES IN SCHEMA "Odd's" GRANT ALL ON TABLES TO "read ers";
  CREATE TYPE mood AS ENUM ('low', 'high'); CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
  CREATE TABLE "Odd's"."a ""b" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, mail citext, m mood, n positive, f float8, j json,
    b bytea, at timestamptz DEFAULT now(), twice int GENERATED ALWAYS AS (n * 2) STORED, state varchar(9) CHECK (state IN ('new', 'paid')));
  ALTER TABLE "Odd's"."a ""b" DROP gone;
  INSERT INTO "Odd's"."a ""b" (mail, m, n, f, j, b) VALUES ('É@x', 'low', 1, 0.1 + 1e-16, '{"a":  1}', '\\x00ff'), (NULL, NULL, 2, 'NaN', NULL, '');
  CREATE TABLE orders (id bigserial PRIMARY KEY, note text); GRANT SELECT (id) ON orders TO ann;
  CREATE TABLE audit (id bigint); ALTER TABLE audit REPLICA IDENTITY FULL;
  CREATE FUNCTION audited() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (NEW.id); RETURN NEW; END';
  CREATE TRIGGER audited AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION audited();
  INSERT INTO orders (note) SELECT md5(n::text) FROM generate_series(1, 2000) n;
  ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON orders TO ann USING (id < 5);
  CREATE TABLE readings (day date PRIMARY KEY, id bigint REFERENCES orders) PARTITION BY RANGE (day);
  CREATE TABLE readings_26 PARTITION OF readings FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
  INSERT INTO readings VALUES ('2026-05-05', 1);
  CREATE SEQUENCE invoices; ALTER SEQUENCE invoices RESTART 7000;
  CREATE MATERIALIZED VIEW z_days AS SELECT day, extract(year FROM day) AS year FROM readings;
  CREATE VIEW days AS SELECT day FROM z_days;
  CREATE MATERIALIZED VIEW a_count AS SELECT count(*) FROM days;
  RESET ROLE;`;
