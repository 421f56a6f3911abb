/** What a PostgreSQL service does with the data, the programs and the secret that it finds. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { unknown } from '../../../../src/model/reading.ts';
import { Secret, scramVerifiers } from '../../../../src/model/secret.ts';
import { postgresqlProfile } from '../../../../src/services/postgresql/index.ts';
import { blank, inputOf, load, running, Sample, secretOf } from './sample.ts';

describe('the data', () => {
  it.for([[[]], [['lost+found']], [['.hostkeel-new', 'data']]])(
    'is created in a folder with %j',
    ([folder]) => {
      const sample = Object.assign(new Sample(), { disk: { ...blank, folder } });
      expect(sample.cycle()).toContain('initdb');
    },
  );

  const other = { kind: 'ok', value: { v: 1, profile: 'postgresql', service: 'crm', id: '' } };
  it.for([
    [{ ...blank, folder: ['PG_VERSION', 'base'] }, {}, /did not make: PG_VERSION, base/],
    [{ ...blank, folder: ['data'], data: ['lost+found'] }, {}, /is a mount point/],
    [{ ...blank, witness: '/mnt/data' }, {}, /had its data in \/mnt\/data, and now there is none/],
    [{ marker: other }, {}, /belongs to the service crm/],
    [{ marker: { kind: 'broken', because: 'it is not JSON' } }, {}, /cannot be parsed/],
    [{}, { version: 16 }, /data of PostgreSQL 15, and the option version asks for 16/],
  ] as const)('is refused before anything is changed: %#', ([disk, options, because]) => {
    expect(Object.assign(new Sample(), { disk }).stages(options)[0]?.wants).toMatchObject([
      { kind: 'refuse', because: expect.stringMatching(because) },
    ]);
  });

  it('is refused by programs of another version', () => {
    const seen = { binaries: undefined, others: [{ bin: '/pg/17', major: 17 }] };
    expect(Object.assign(new Sample(), { seen }).end()).toMatchObject({
      because: expect.stringContaining('PostgreSQL 15, and this host has only version 17 in /pg/17'),
    });
  });

  it('is not created while another program has the port', () => {
    const sample = Object.assign(new Sample(), { disk: blank, seen: { isPortTaken: true } });
    expect(sample.stages()[0]?.wants[0]).toMatchObject({ because: 'another program listens on port 5432' });
  });
});

it.for([
  [blank, {}, ['postgresql-16', 'postgresql-18', 'postgresql-17', 'postgresql-15']],
  [blank, { version: 17 }, ['postgresql-17']],
  [{}, {}, ['postgresql-15']],
  [blank, { bin: '/opt/pg' }, undefined],
] as const)('chooses the package: %#', ([disk, options, anyOf]) => {
  const [stage] = Object.assign(new Sample(), { disk, seen: { binaries: undefined } }).stages(options);
  expect(stage?.wants.find((want) => want.kind === 'package')?.anyOf).toEqual(anyOf);
});

describe('the login', () => {
  it('is set once for a new password, and not for a change of another key', () => {
    const sample = running();
    sample.facts = { ...sample.facts, secrets: secretOf({ db: 'Pa55', peer: 'new' }) };
    expect(sample.cycle()).toEqual([]);
    sample.facts = { ...sample.facts, secrets: secretOf({ db: 'other' }) };
    expect(sample.end()).toMatchObject({ kind: 'wait', until: 'db can log in to db' });
    expect(sample.cycle()).toEqual(['login']);
    expect(sample.end()).toBeUndefined();
  });

  it('is set again while its password is refused, but not in every pass', () => {
    const sample = running();
    sample.seen = { login: { kind: 'password', said: 'no' } };
    sample.facts = { ...sample.facts, at: { wall: 2_000_000, mono: 2_000 } };
    expect(sample.cycle()).toEqual(['login']);
    expect(sample.end()).toMatchObject({ kind: 'wait', because: 'no' });
  });

  it('does not make a database again that has vanished', () => {
    const sample = running();
    sample.seen = { login: { kind: 'database', said: '' } };
    expect(sample.cycle()).toEqual([]);
    expect(sample.end()).toMatchObject({ kind: 'refuse', because: 'the database db no longer exists' });
  });

  it.for([
    [unknown('not found'), 'wait', /not found/],
    [{ ...unknown('is not JSON'), invalid: true }, 'refuse', /is not JSON/],
    [secretOf({ peer: 'x' }), 'refuse', /has no key "db"/],
    [secretOf({ db: 'a\0b' }), 'refuse', /key "db" .* NUL/],
    [secretOf({ db: { username: 'postgres', password: 'x' } }), 'refuse', /reserves the name "postgres"/],
  ] as const)('says what the secret lacks, and the server runs: %#', ([secrets, kind, because]) => {
    const sample = new Sample();
    Object.assign(sample.facts, { secrets });
    expect(sample.cycle()).toEqual(['settings', 'restart']);
    expect(sample.end()).toMatchObject({ kind, because: expect.stringMatching(because) });
  });

  it('has the verifier of the example in RFC 7677', () => {
    const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64');
    expect(scramVerifiers(new Secret('db', '1', 'pencil'), salt).map((one) => reveal([one]))).toEqual([
      'SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=',
    ]);
  });

  it('reaches dependents as a URL, whatever its characters', async () => {
    const text = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 1 }).map((one) => `@:/%${one}?#`);
    await fc.assert(
      fc.property(text, text, text, (user, password, database) => {
        const input = inputOf({ user, database, url_variable: 'SHOP' });
        const offered = postgresqlProfile.offer?.(input)(secretOf({ db: password }).value);
        const { username, password: given, host, pathname } = new URL(reveal(offered?.SHOP ?? []));
        const parts = [username, given, host, pathname].map(decodeURIComponent);
        expect(parts).toEqual([user, password, '127.0.0.1:5432', `/${database}`]);
      }),
    );
  });
});

it.for([
  [{ user: 'postgres' }, /user.*reserves the name/],
  [{ database: 'postgres' }, /set the option user/],
  [{ database: 'x'.repeat(64) }, /63 bytes/],
  [{ settings: { Port: 1 } }, /set the option port/],
  [{ settings: { work_mem: 'a\nb' } }, /one line/],
  [{ listen: ['eth0'] }, /listen/],
  [{ allow: ['10.0.0.0/8'] }, /set the option listen/],
  [{ directory: 'data' }, /absolute/],
] as const)('refuses the options %j', async ([options, message]) => {
  await expect(load(options)).rejects.toThrow(message);
});

it('may be named postgres', async () => {
  expect((await load({}, 'postgres')).warnings).toEqual([]);
});

describe('rules of pg_hba.conf', () => {
  it('stay due while the file is not UTF-8', () => {
    const sample = running();
    const options = { listen: ['*'], allow: ['192.0.2.0/24'] };
    sample.undecodable = 'hba';
    sample.cycle(options);
    expect(sample.texts.hba).not.toContain('192.0.2.0/24');
    sample.undecodable = undefined;
    expect(sample.cycle(options)).toEqual(['reload']);
    expect(sample.texts.hba).toContain('192.0.2.0/24');
  });

  it("come back, and are loaded, if they are a user's limits", () => {
    const options = { users: { app: { allow: ['192.0.2.0/24'], require_tls: true } } };
    const sample = running(options);
    const { hba = '' } = sample.texts;
    sample.texts.hba = hba.replaceAll(/^.*"app".*\n/gm, '');
    expect(sample.cycle(options)).toEqual(['reload']);
    expect(sample.texts.hba).toBe(hba);
  });
});

describe('the limits of a user that is no longer declared', () => {
  const limited = { users: { app: { allow: ['192.0.2.0/24'], require_tls: true } } };
  const rulesOf = ({ texts }: Sample) => texts.hba?.match(/^.*"app".*$/gm) ?? [];

  it.each(['ignore', 'correct'])('stay with drift: %s, because its role does', (drift) => {
    const sample = running({ ...limited, drift });
    const { hba } = sample.texts;
    sample.cycle({ drift });
    expect([sample.cycle({ drift }), sample.texts.hba]).toEqual([[], hba]);
  });

  it('admit nobody without TLS once that is required', () => {
    const sample = running({ users: { app: { allow: ['192.0.2.0/24'] } } });
    sample.cycle({ tls: 'require' });
    expect(rulesOf(sample)).toEqual([
      'hostssl all "app" 192.0.2.0/24 scram-sha-256',
      'host all "app" all reject',
    ]);
  });

  it('go when it is declared without them', () => {
    const sample = running(limited);
    sample.cycle({});
    sample.cycle({ users: { app: {} } });
    expect(rulesOf(sample)).toEqual([]);
  });

  it('can be deleted', () => {
    const sample = running(limited);
    sample.cycle({});
    sample.texts.hba = `${sample.texts.hba}`.replaceAll(/^.*"app".*\n/gm, '');
    expect([sample.cycle({}), rulesOf(sample)]).toEqual([['reload'], []]);
  });
});

it('keeps utility statements out of the statistics of a running server, by a reload', () => {
  const options = { settings: { shared_preload_libraries: 'pg_stat_statements' } };
  const sample = running(options);
  expect(sample.cycle({ ...options, statistics: true })).toEqual(['settings', 'reload']);
  expect(sample.texts.settings).toContain("pg_stat_statements.track_utility = 'off'");
});
