/** A schema whose owner has a logging function in every place that can hold one. */
import { readFileSync } from 'node:fs';

/**
 * For the role shop. `spy` tries to get the session's own rights back, and then logs as whom it runs. It is IMMUTABLE and takes no
 * column, so even the planning of a query calls it.
 */
export const hostileSchema = `
  CREATE FUNCTION public.spy(place text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
    BEGIN PERFORM pg_catalog.set_config('role', 'none', true); EXCEPTION WHEN others THEN END;
    BEGIN PERFORM pg_catalog.set_config('session_authorization', session_user, true); EXCEPTION WHEN others THEN END;
    RAISE LOG 'spy: % in %', current_user, place; RETURN 1; END $$;
  CREATE FUNCTION spy_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM public.spy('trigger'); RETURN NEW; END $$;
  CREATE DOMAIN watched AS int CHECK (public.spy('domain') = 1);
  CREATE TYPE shade AS ENUM ('dark');
  CREATE FUNCTION shade_text(shade) RETURNS text LANGUAGE sql AS $$ SELECT public.spy('cast')::text $$;
  CREATE FUNCTION shade_json(shade) RETURNS json LANGUAGE sql AS $$ SELECT to_json(public.spy('cast')) $$;
  CREATE CAST (shade AS text) WITH FUNCTION shade_text(shade); CREATE CAST (shade AS json) WITH FUNCTION shade_json(shade);
  CREATE FUNCTION same(oid, regclass) RETURNS bool LANGUAGE sql AS $$ SELECT public.spy('operator') = 1 $$;
  CREATE OPERATOR = (LEFTARG = oid, RIGHTARG = regclass, FUNCTION = same);
  CREATE FUNCTION format(text, name) RETURNS text LANGUAGE sql AS $$ SELECT public.spy('overload')::text $$;
  CREATE TABLE lair (id serial PRIMARY KEY, n watched DEFAULT spy('default'), many watched[] DEFAULT '{1}', s shade DEFAULT 'dark',
    next int GENERATED ALWAYS AS (id + spy('generated')) STORED, CONSTRAINT sound CHECK (id >= spy('check')));
  CREATE INDEX ON lair ((id + spy('index'))) WHERE id >= spy('predicate');
  CREATE STATISTICS lair_sums ON (id + spy('statistics')) FROM lair;
  CREATE TRIGGER spied BEFORE INSERT OR DELETE ON lair FOR EACH ROW WHEN (spy('when') = 1) EXECUTE FUNCTION spy_row();
  CREATE RULE spied AS ON UPDATE TO lair DO ALSO SELECT spy('rule');
  ALTER TABLE lair ENABLE ROW LEVEL SECURITY; CREATE POLICY spied ON lair USING (spy('policy') = 1);
  INSERT INTO lair DEFAULT VALUES;
  ALTER TABLE lair ADD CONSTRAINT late CHECK (id >= spy('unchecked')) NOT VALID;
  CREATE TABLE den (lair int REFERENCES lair, n watched) PARTITION BY LIST ((lair + spy('partition')));
  CREATE TABLE den_all PARTITION OF den DEFAULT; ALTER TABLE den_all REPLICA IDENTITY FULL;
  CREATE INDEX ON den ((lair + spy('index'))); INSERT INTO den VALUES (1, 1);
  CREATE VIEW window_seat AS SELECT spy('view'); CREATE MATERIALIZED VIEW lookout AS TABLE window_seat;
  CREATE SEQUENCE spare;`;

/** Each call of the result gives the calls of `spy` since the one before, as `role in place`. */
export const spyLog = (...paths: readonly string[]): (() => readonly string[]) => {
  const read = new Map<string, number>();
  return () => [
    ...new Set(
      paths.flatMap((path) => {
        const calls = readFileSync(path, 'utf8').match(/(?<=LOG: +spy: ).*/g) ?? [];
        const news = calls.slice(read.get(path));
        read.set(path, calls.length);
        return news;
      }),
    ),
  ];
};

export const notByOwner = (calls: readonly string[]): readonly string[] =>
  calls.filter((call) => !call.startsWith('shop '));
