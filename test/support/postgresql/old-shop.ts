/** A schema with what years leave behind. It needs the roles `shop` and `clerk`. */
export const oldShop = String.raw`
CREATE EXTENSION citext; CREATE EXTENSION hstore;
GRANT CREATE ON SCHEMA public TO shop; CREATE SCHEMA "Odd. ""one" AUTHORIZATION shop;
SET ROLE shop;
GRANT USAGE ON SCHEMA "Odd. ""one" TO clerk;
CREATE TYPE mood AS ENUM ('glad', 'sad'); CREATE DOMAIN year AS int CHECK (VALUE > 1900);
CREATE TABLE audit (what text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.audit VALUES (TG_OP); RETURN NULL; END';
CREATE TABLE customers (id serial PRIMARY KEY, gone int, mail citext NOT NULL UNIQUE, tags hstore, mood mood DEFAULT 'glad', born year,
  state varchar(9) COLLATE "C" CHECK (state IN ('new', 'old')), score float8, raw bytea, doc json, wait interval, seen timestamptz, list text[], page xml, cash money);
ALTER TABLE customers DROP gone;
INSERT INTO customers (mail, tags, born, state, score, raw, doc, wait, seen, list, page, cash) VALUES
  ('A@x', 'a=>1', 1970, 'new', 0.1::float8 + 0.2, '\x00ff', '{"b":  1, "b": 2}', '-1 day -2 hours', '2020-03-04 05:06:07.000008+09', '{NULL,"NULL"}', 'a<b/>', 1.5),
  (E'b\n\\.\n☃', NULL, NULL, NULL, '-0', '', 'null', NULL, 'infinity', '[2:2]={""}', NULL, NULL);
CREATE INDEX by_state ON customers (lower(state)) WHERE born > 1950;
COMMENT ON INDEX by_state IS 'for lists'; COMMENT ON TABLE customers IS E'it''s\n\\restrict x';
CREATE SEQUENCE tickets INCREMENT -1;
CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, customer int REFERENCES customers ON DELETE CASCADE,
  net numeric(8, 2), gross numeric GENERATED ALWAYS AS (net * 1.2) STORED, ticket bigint DEFAULT nextval('tickets')) WITH (fillfactor = 80);
INSERT INTO orders (customer, net) VALUES (1, 10), (2, -5), (NULL, 1);
ALTER TABLE orders ADD CONSTRAINT positive CHECK (net > 0) NOT VALID;
CREATE TRIGGER noted AFTER INSERT OR DELETE ON customers FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER noted AFTER INSERT OR DELETE ON orders FOR EACH ROW EXECUTE FUNCTION note();
ALTER TABLE orders ENABLE ALWAYS TRIGGER noted, ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON orders TO clerk USING (customer = 1);
GRANT SELECT, UPDATE (net) ON orders TO clerk; GRANT USAGE ON customers_id_seq TO clerk;
CREATE VIEW mails AS SELECT id, mail FROM customers;
CREATE MATERIALIZED VIEW moods AS SELECT mood, count(*) FROM customers GROUP BY 1;
CREATE FUNCTION best() RETURNS SETOF customers LANGUAGE sql AS 'TABLE customers';
CREATE TABLE events (id bigserial, day int NOT NULL CHECK (day > 0), kind text, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (1) TO (10);
CREATE TABLE events_2 PARTITION OF events FOR VALUES FROM (10) TO (20) PARTITION BY HASH (id);
CREATE TABLE events_2a PARTITION OF events_2 FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE events_rest PARTITION OF events DEFAULT;
CREATE INDEX by_kind ON events (kind); CREATE INDEX by_day ON events_1 (day);
INSERT INTO events (day, kind) VALUES (1, 'a'), (11, 'b'), (99, 'c');
CREATE TRIGGER noted AFTER INSERT OR DELETE ON events FOR EACH ROW EXECUTE FUNCTION note();
ALTER TABLE events ENABLE ALWAYS TRIGGER noted;
CREATE TABLE "Odd. ""one"."a.b'$(x)*\ %s é" ("select" serial PRIMARY KEY, "x,""y" text);
INSERT INTO "Odd. ""one"."a.b'$(x)*\ %s é" VALUES (DEFAULT, 'odd');
CREATE TABLE bare (); INSERT INTO bare DEFAULT VALUES;
CREATE TABLE cities (name text NOT NULL, size int); CREATE TABLE capitals (land text) INHERITS (cities);
INSERT INTO cities VALUES ('Lyon', 1); INSERT INTO capitals VALUES ('Paris', 2, 'F');
RESET ROLE;
`;
