import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { backupsReport } from '../../../../src/cluster/reports/backups.ts';
import { reveal } from '../../../../src/host/reveal.ts';
import type { AgentConfig } from '../../../../src/model/config.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { BeginAnswer } from '../../../../src/model/repository.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import type { Want } from '../../../../src/model/want.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';
import { backupLeaves, backupStages } from '../../../../src/services/postgresql/backup/desired.ts';
import { beginWants } from '../../../../src/services/postgresql/backup/desired-begin.ts';
import { configFile, settingsWant } from '../../../../src/services/postgresql/backup/desired-settings.ts';
import { withBackups } from '../../../../src/services/postgresql/backup/index.ts';
import type { BackupsSeen } from '../../../../src/services/postgresql/backup/observe.ts';
import {
  type Backed,
  backupProblems,
  backupSchema,
} from '../../../../src/services/postgresql/backup/options.ts';
import { postgresqlProfile } from '../../../../src/services/postgresql/index.ts';
import { testHost } from '../../../support/builders/host.ts';
import { inputOf, Sample } from './sample.ts';

const now = { wall: 1_000_000, mono: 1_000 };
const backed = (backup: object): Backed => ({
  isMember: false,
  service: 'db',
  config: {} as AgentConfig,
  backup: backupSchema.parse({ target: 's3://bucket/shop', ...backup }),
  server: { user: 'postgres', datadir: '/data', socketDirectory: '/run', port: 5432, marker: 'marker' },
});

const host = testHost();
afterAll(() => host.remove());
const agent = (backup: string, ...argv: string[]) => {
  const secrets = 'secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }';
  writeFileSync(
    host.config,
    `${secrets}\nservices:\n  db:\n    profile: postgresql\n    options:\n      backup: ${backup}\n`,
  );
  return host.agent(argv);
};

describe('the options of backups', () => {
  it.for([
    ['{ target: "s3://bucket", endpoint: "http://minio:9000" }', 'speaks only TLS'],
    ['{ target: /srv/b, region: eu-west-1 }', 'it is for S3'],
    ['{ target: /var/lib/hostkeel-db/data/b }', 'is the data directory'],
    ['{ target: /srv/b, incremental: "*/5 * * * *" }', 'at least 1h'],
    ['{ target: /srv/b, begin: yesterday }', 'latest or the id of a backup'],
  ] as const)('refuse %s at its line', async ([backup, words]) => {
    const { code, stdout, stderr } = await agent(backup, 'config', 'validate');
    expect(code).toBe(78);
    expect(stdout + stderr).toContain(words);
    expect(stdout + stderr).toContain('agent.yaml:6');
  });

  it('are refused under agent up', () => {
    const config = { foreground: { directory: '/app', home: '/app/.home' } } as AgentConfig;
    expect(backupProblems({ ...backed({}), config }, {})).toEqual([expect.stringContaining('agent up')]);
  });

  it("give the instance profile the repository's folder, and no more", async () => {
    const { stdout } = await agent('{ target: "s3://bucket/shop", name: orders }', 'iam-policy');
    expect(JSON.parse(stdout).Statement[0]).toMatchObject({
      Action: expect.arrayContaining(['s3:DeleteObject', 's3:PutObject']),
      Resource: ['arn:aws:s3:::bucket/shop/pgbackrest/orders/repo1/*'],
    });
  });
});

describe("pgBackRest's settings", () => {
  const want = (backup: object, keys: object | undefined): Want => {
    const bundle =
      keys && parseBundle(JSON.stringify({ db: 'x', ...keys }), 'secret', '1', ['db', 'backup-s3']);
    const secrets = bundle === undefined ? unknown('not there') : known(bundle, now);
    return settingsWant(backed(backup), { secrets, identity: unknown('no cloud') } as Facts);
  };

  it('use the instance profile unless the secret has a key', () => {
    const file = want({ keep: '36h' }, {});
    expect(file.kind === 'file' && reveal(file.content).split('\n')).toEqual(
      expect.arrayContaining([
        'repo1-path=/shop/pgbackrest/db/repo1',
        'repo1-s3-endpoint=s3.eu-west-1.amazonaws.com',
        'repo1-s3-uri-style=path',
        'repo1-storage-verify-tls=y',
        'repo1-s3-key-type=auto',
        'repo1-retention-full-type=time',
        'repo1-retention-full=2',
      ]),
    );
  });

  it('leave the server half of the processors', () => {
    const { content } = configFile(backed({}), {}, undefined, { cpus: 8, memoryBytes: 32 * 2 ** 30 });
    expect(reveal(content)).toContain('\nprocess-max=4\n');
  });

  it('are not written without the secret, or with keys that pgBackRest would misread', () => {
    expect(want({}, undefined).kind).toBe('wait');
    expect(want({ endpoint: 'https://minio' }, {}).kind).toBe('wait');
    expect(want({}, { 'backup-s3': 'only a password' }).kind).toBe('refuse');
    expect(want({}, { 'backup-encryption': 'two\nlines' }).kind).toBe('refuse');
  });
});

describe('an empty data directory', () => {
  const wants = (backup: object, active: string, answer?: BeginAnswer, at = now.wall) => {
    const begin = { unit: known({ active } as UnitState, now), answer };
    return beginWants(
      { ...backed(backup), begin: backed(backup).backup.begin },
      [configFile(backed(backup), {})],
      { timers: [], begin },
      at,
    );
  };
  const [question] = wants({}, 'inactive');
  const empty = {
    asked: question?.kind === 'file' ? reveal(question.content) : '',
    began: now.wall,
    ended: now.wall,
  };

  it('gets a new database only on a recent answer to the same question that there is no backup', () => {
    expect(wants({}, 'inactive', empty)).toEqual([]);
    const held = [
      wants({}, 'inactive'),
      wants({}, 'active', empty),
      wants({}, 'inactive', empty, now.wall + 60_000),
      wants({ name: 'other' }, 'inactive', empty),
      wants({ begin: 'latest' }, 'inactive', empty),
    ];
    expect(held.map((all) => all.at(-1)?.kind)).toEqual(Array(5).fill('wait'));
  });
});

describe('backups that are removed', () => {
  const member = { replication: true, backup: { target: 's3://bucket/shop' } };
  const removed = (options: object, seen: BackupsSeen) =>
    backupStages(inputOf(options), new Sample().facts, seen).flatMap(({ wants }) =>
      wants.flatMap((want) => {
        if (want.kind === 'absent') return [basename(want.path)];
        return want.kind === 'unit' && !want.running ? [`stop ${want.name}`] : [];
      }),
    );
  const timer = (name: string) => [`stop ${name}.timer`, `${name}.service`, `${name}.timer`];

  it("from the options lose their keys, timers and pgBackRest's server, and the file of each unit last", () => {
    expect(removed({}, { timers: ['backup', 'proof'], hasServer: true })).toEqual([
      expect.stringMatching(/\.conf$/),
      ...timer('hostkeel-db.backup'),
      'stop hostkeel-db.pgbackrest.service',
      expect.stringMatching(/\.pem$/),
      expect.stringMatching(/-authority\.pem$/),
      'hostkeel-db.pgbackrest.service',
      ...timer('hostkeel-db.proof'),
    ]);
    expect(removed({}, { timers: [] })).toEqual([]);
  });

  it("by agent remove include pgBackRest's server only on a member", () => {
    expect(backupLeaves(inputOf(member)).units).toContain('hostkeel-db.pgbackrest.service');
    expect(backupLeaves(inputOf({ backup: member.backup })).units).not.toContain(
      'hostkeel-db.pgbackrest.service',
    );
  });
});

describe('a primary with a replica that could back it up', () => {
  const turnWhile = (isMaking: boolean) => {
    const input = inputOf({});
    const backup = backupSchema.parse({ target: '/srv/backups' });
    const member = { ...input, options: { ...input.options, replication: true, backup } };
    const server = withBackups({
      ...postgresqlProfile,
      publish: () => serverReport.write({ readOnly: false }),
    });
    const db = { ...serverReport.write({ streams: true }), ...backupsReport.write({ backsUp: true }) };
    const { facts, observed } = new Sample();
    const around = {
      ...facts,
      identity: known({ instance: 'primary' }, now),
      roles: unknown('not read'),
      peers: [{ instance: 'replica', status: { services: { db } } }],
    };
    const seen = {
      ...observed,
      backups: { timers: [], isMaking },
      cluster: { server: known({ readOnly: false }, now) },
    };
    return backupsReport.decode(server.publish(member, seen as never, around as never)).backupBy;
  };

  it('keeps the turn until the backup that it has begun has ended', () => {
    expect([turnWhile(true), turnWhile(false)]).toEqual(['primary', 'replica']);
  });
});
