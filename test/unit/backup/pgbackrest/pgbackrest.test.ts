import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { chooseService } from '../../../../src/backup/open.ts';
import {
  parseRepositoryInfo,
  pick,
  type RepositoryCatalog,
  type Stored,
} from '../../../../src/backup/pgbackrest/catalog.ts';
import { verifierAmong } from '../../../../src/backup/pgbackrest/members.ts';
import { retentionArguments, sparing } from '../../../../src/backup/pgbackrest/retention.ts';
import { dueNow } from '../../../../src/backup/pgbackrest/take.ts';
import { parseHistory, routeAmong } from '../../../../src/backup/pgbackrest/timelines.ts';
import type { Work } from '../../../../src/backup/pgbackrest/tool.ts';
import { backupsReport, withPeersProofs } from '../../../../src/cluster/reports/backups.ts';
import type { BackupSettings, Retention } from '../../../../src/model/backup.ts';
import type { Repository } from '../../../../src/model/repository.ts';

const hour = 3_600_000;
const repository: Repository = {
  target: { kind: 'directory', path: '/srv/backups' },
  folder: 'pgbackrest/db/repo1',
  configPath: '/etc/hostkeel-db/pgbackrest.conf',
  stanza: 'db',
  full: { every: 24 * hour, cron: '0 2 * * *' },
  incremental: { every: hour, cron: '0 * * * *' },
  scratch: '/var/tmp',
  server: { user: 'postgres', datadir: '/data', socketDirectory: '/run', port: 5432, marker: 'marker' },
};

const at = (time: string): number => Date.parse(`2026-12-${time}Z`);
const stored = (id: string, time: string): Stored => ({
  id,
  isFull: id.endsWith('F'),
  began: at(time),
  ended: at(time) + 60_000,
  version: '15',
  timeline: 1,
  lastSegment: undefined,
  line: { id },
});
const catalog: RepositoryCatalog = {
  hasStanza: true,
  backups: [stored('aF', '24T02:00:01'), stored('aF_bI', '24T09:00:01')],
};

describe('the backup that is due', () => {
  it.for([
    ['24T09:45:00', undefined],
    ['24T10:00:00', 'incr'],
    ['24T17:15:00', 'incr'],
    ['25T02:00:00', 'full'],
    ['27T11:30:00', 'full'],
  ] as const)('on the %s is %s, also if its time was missed', ([time, kind]) => {
    expect(dueNow(repository, catalog, 1, at(time))).toBe(kind);
  });

  it('is a full one at once in an empty repository, and on a new timeline', () => {
    expect(dueNow(repository, { hasStanza: false, backups: [] }, 1, at('24T09:45:00'))).toBe('full');
    expect(dueNow(repository, catalog, 2, at('24T09:45:00'))).toBe('full');
  });

  it('comes with the run of the timer that a duration means, and not one later', () => {
    const daily = { full: { every: 24 * hour } };
    expect(dueNow(daily, catalog, 1, at('25T01:45:00'))).toBeUndefined();
    expect(dueNow(daily, catalog, 1, at('25T02:00:00'))).toBe('full');
  });
});

describe('the backup for a restore', () => {
  it('is the newest that ended before the moment, or the one that is named', () => {
    expect(pick({ repository }, catalog, undefined).id).toBe('aF_bI');
    expect(pick({ repository }, catalog, undefined, at('24T09:01:01')).id).toBe('aF');
    expect(pick({ repository }, catalog, 'aF').id).toBe('aF');
  });

  it.for([
    [undefined, at('23T00:00:00'), 'backup aF ended at 2026-12-24 02:01:01 UTC'],
    ['a', undefined, '2 backups begin with a'],
    ['z', undefined, 'there is no backup z in /srv/backups/pgbackrest/db/repo1'],
  ] as const)('is refused for %s at %s', ([id, moment, words]) => {
    expect(() => pick({ repository }, catalog, id, moment)).toThrow(words);
  });
});

describe('after a rewind', () => {
  const upTo = (backup: Stored, position: string): Stored => ({
    ...backup,
    line: { id: backup.id, position },
  });
  const both = {
    ...catalog,
    backups: [upTo(stored('aF', '24T02:00:01'), '0/F000100'), upTo(stored('aF_bI', '24T09:00:01'), '1/100')],
  };
  const history =
    '1\t0/1A000000\tbefore 2026-12-24 08:00:00+00\n# hostkeel: timeline 2 began at 2026-12-24T12:00:00.000Z\n';
  const timelines = [parseHistory(1, '', 0), parseHistory(2, history, at('31T00:00:00'))];
  const route = (id: string | undefined, time: string) => {
    const to = time === 'latest' ? time : { moment: at(time) };
    const { backup, timeline } = routeAmong({ repository }, both, timelines, { id, to });
    return [backup.id, timeline];
  };

  it.for([
    [undefined, 'latest', 'aF', 2],
    [undefined, '24T13:00:00', 'aF', 2],
    [undefined, '24T11:00:00', 'aF_bI', 1],
    ['aF', 'latest', 'aF', 2],
    ['aF_bI', 'latest', 'aF_bI', 1],
  ] as const)('%s to %s is %s along timeline %i', ([id, time, ...wanted]) => {
    expect(route(id, time)).toEqual(wanted);
  });

  it('a moment in the future is refused before anything is fetched', () => {
    const to = { moment: Date.now() + 60_000 };
    expect(() => routeAmong({ repository }, both, [], { id: undefined, to })).toThrow('is in the future');
  });

  it('a backup of what was given up is refused for a later moment', () => {
    expect(() => route('aF_bI', '24T13:00:00')).toThrow(
      'given up when the database was rewound, at 2026-12-24 12:00:00',
    );
  });

  it("a timeline takes no time from its parent's line", () => {
    expect(parseHistory(3, `${history}\n2\t0/2000000\tno recovery target specified\n`, 7)).toMatchObject({
      began: 7,
      left: { size: 2 },
    });
  });
});

describe('in a cluster', () => {
  const promoted = (parent: number) => `${parent}\t0/${parent}000000\tno recovery target specified\n`;
  const rewound = '1\t0/900000\tbefore 2026\n# hostkeel: timeline 3 began at 2026-12-24T12:00:00.000Z\n';
  const timelines = ['', promoted(1), rewound, rewound + promoted(3)].map((text, n) =>
    parseHistory(n + 1, text, n && at('31T00:00:00')),
  );

  it.for([
    ['24T03:00:00', 4, 2],
    ['24T13:00:00', 4, 4],
    ['24T13:00:00', 3, 3],
  ] as const)('%s, with WAL up to timeline %i, follows the failovers to %i', ([time, last, wanted]) => {
    const backup = {
      ...stored('aF', '24T02:00:01'),
      lastSegment: `0000000${last}`,
      line: { id: 'aF', position: '0/100' },
    };
    const to = { moment: at(time) };
    expect(
      routeAmong({ repository }, { ...catalog, backups: [backup] }, timelines, { id: undefined, to })
        .timeline,
    ).toBe(wanted);
  });

  it('one replica verifies, and another after it has failed', () => {
    const replica = { streams: true, verifies: true };
    const among = (peers: object) =>
      verifierAmong({ self: 'a', peers: new Map(Object.entries(peers)) }, { isPrimary: true, failedAt: 0 });
    expect(among({ c: replica, b: replica })).toBe('b');
    expect(among({ b: { ...replica, unprovedBackup: { id: 'aF', at: 1 } }, c: replica })).toBe('c');
    expect(among({ b: {}, c: { streams: true } })).toBe('a');
  });

  it("only a later verification by a peer ends this host's failure", () => {
    const own = { v: 1, since: 0, at: 5, failed: { id: 'aF', at: 5, because: 'no room' } } as const;
    const failed = (at: number) =>
      withPeersProofs(own, [backupsReport.decode({ provedBackup: { id: 'aF', at } })]).failed;
    expect([failed(4), failed(6)]).toEqual([own.failed, undefined]);
  });
});

describe('keep', () => {
  const days = {
    ...catalog,
    backups: [stored('aF', '21T02:00:00'), stored('bF', '22T02:00:00'), stored('cF', '23T02:00:00')],
  };
  const kept = (keep: Retention, verified: string, more: object = { verify: hour }) =>
    sparing({ keep, ...more }, days, { kind: 'full', verified, now: at('24T02:00:00') });

  it('is raised while it would remove the last verified backup', () => {
    expect(kept({ count: 2 }, 'bF_xI')).toEqual({ count: 3 });
    expect(kept({ ms: 24 * hour }, 'aF')).toEqual({ count: 4 });
  });

  it('is 14 days by default only where a new database began an empty repository', async () => {
    const datadir = mkdtempSync(join(tmpdir(), 'keep-'));
    onTestFinished(() => rmSync(datadir, { recursive: true }));
    const argumentsOf = (defaults: number, backups: readonly Stored[], more: object = {}) => {
      writeFileSync(join(datadir, 'marker'), JSON.stringify({ defaults }));
      const work = { repository: { server: { datadir, marker: 'marker' }, ...more } } as Work;
      return retentionArguments(work, { ...catalog, backups }, { kind: 'full', verified: undefined, now: 0 });
    };
    const fortnight = [
      '--repo1-retention-full-type=time',
      '--repo1-retention-full=14',
      '--annotation=hostkeel-keep=14d',
    ];
    const annotated: Stored = { ...stored('aF', '21T02:00:00'), hasDefaultKeep: true };
    expect(await argumentsOf(8, [])).toEqual(fortnight);
    expect(await argumentsOf(8, [annotated, stored('bF', '22T02:00:00')])).toEqual(fortnight);
    expect(await argumentsOf(7, [])).toEqual([]);
    expect(await argumentsOf(8, days.backups)).toEqual([]);
    expect(await argumentsOf(8, [annotated], { keep: 'all' })).toEqual([]);
  });

  it('holds otherwise, and without scheduled verification', () => {
    expect([kept({ count: 2 }, 'cF'), kept({ ms: 72 * hour }, 'aF'), kept({ count: 2 }, 'aF', {})]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});

describe("pgBackRest's info", () => {
  const info = (code: number, message: string): string =>
    JSON.stringify([
      {
        archive: [],
        backup: [],
        db: [],
        repo: [{ status: { message } }],
        status: { code, message: 'other' },
      },
    ]);

  it('is understood when it quotes what a wrong key made of a file', () => {
    const raw = info(99, '[FormatError] key/value found outside of section at line 1: X').replace(
      'X',
      '\u0001\u001b',
    );
    expect(() => parseRepositoryInfo({ repository }, raw)).toThrow(
      expect.objectContaining({ remedy: expect.stringContaining('"backup-encryption"') }),
    );
  });

  it('counts as empty only if the repository was read', () => {
    expect(parseRepositoryInfo({ repository }, info(1, 'missing stanza path'))).toEqual({
      hasStanza: false,
      backups: [],
    });
    expect(() => parseRepositoryInfo({ repository }, info(99, '[PathOpenError] Permission denied'))).toThrow(
      'Permission denied',
    );
  });
});

describe('the service of a backup command', () => {
  const db = { name: 'db', repository };
  const crm = { name: 'crm', repository };
  const web = { name: 'web' };
  const mysql = { name: 'mysql', backup: {} as BackupSettings };

  it('is the only one with backups, the named one, or MySQL', () => {
    expect(chooseService([web, db], undefined)).toBe(db);
    expect(chooseService([db, crm, mysql], 'crm')).toBe(crm);
    expect(chooseService([db, mysql], undefined)).toBe(mysql);
  });

  it('is never guessed', () => {
    expect(() => chooseService([db, crm], undefined)).toThrow('several services have backups: db, crm');
    expect(() => chooseService([db, web], 'web')).toThrow('no service "web" of this host has backups');
  });
});
