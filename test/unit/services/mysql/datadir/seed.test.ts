/** What an empty data directory is filled with, by what the others say. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import {
  decideSeed,
  type Seed,
  type SeedInput,
  type SeedPeer,
  seedFrom,
} from '../../../../../src/services/mysql/datadir/desired/seed.ts';
import { donorReportOf } from '../../../../../src/services/mysql/datadir/report.ts';
import type { SourceLogs } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { facts, now, peer, record, silent, writerEntry } from '../../../../support/builders/mysql.ts';

const at = (instance: string, report?: JsonObject): SeedPeer => ({
  instance,
  address: `10.0.0.${instance.slice(2)}`,
  ...(report === undefined ? {} : { report: donorReportOf({ services: { report } }, 'report') }),
});

const gives = { givesCopies: true } as const;
const follows = (lagSeconds: number | null = 0) => ({ replicatesFrom: '10.0.0.1', lagSeconds });

const brief = (seed: Seed): string => {
  if (seed.kind === 'copy') return `copy from ${seed.from.instance}`;
  return seed.kind === 'wait' ? `wait for ${seed.for.join(', ')}: until ${seed.until}` : seed.kind;
};

const cut = known<SourceLogs>('cut', now);
const whole = known<SourceLogs>('whole', now);

/** i-1 is the writer. */
const decide = (peers: readonly SeedPeer[], more: Partial<SeedInput> = {}) =>
  brief(decideSeed({ writer: 'i-1', source: cut, peers, failures: 0, dialect: 'mariadb', ...more }));

const catchUp = 'a replica that can provide a copy has caught up';
const anybody = 'another server can provide a copy';

describe('an empty data directory', () => {
  it('is a blank server’s where the cluster has no data, or the binary logs of the primary hold all of it', () => {
    const peers = [at('i-1', gives), at('i-2', { ...follows(), ...gives })];
    expect(decide(peers, { writer: undefined, source: undefined })).toBe('blank');
    expect(decide(peers, { source: whole })).toBe('blank');
  });

  it('gets a replica’s copy instead of long binary logs, and those rather than wait or burden the primary', () => {
    const source = known('long' as const, now);
    const peers = (lag: number) => [at('i-1', gives), at('i-2', { ...follows(lag), ...gives })];
    expect(decide(peers(0), { source, failures: 2 })).toBe('copy from i-2');
    expect(decide(peers(0), { source, failures: 3 })).toBe('blank');
    expect(decide(peers(99), { source })).toBe('blank');
    expect(decide([at('i-1', gives)], { source })).toBe('blank');
  });

  it('asks no primary for a copy whose commits wait', () => {
    const report = { wanted: 'lossless', commits: 'lossless', capable: true, acknowledges: false };
    const primary = (stalled: boolean) => [at('i-1', { ...gives, durability: { ...report, stalled } })];
    expect(decide(primary(false))).toBe('copy from i-1');
    expect(decide(primary(true))).toBe('wait for i-1: until a replica acknowledges, or durability is async');
  });

  it("stays empty while the primary's logs are unknown: a blank server that cannot replicate would stay blank", () => {
    const until = 'the primary reports whether its binary logs are complete';
    expect(decide([at('i-1', gives)], { source: unknown('no route') })).toBe(`wait for i-1: until ${until}`);
  });

  it.each<[string, readonly SeedPeer[], string]>([
    ['a replica is there', [at('i-1', gives), at('i-2', { ...follows(), ...gives })], 'copy from i-2'],
    [
      'one replica is behind, the other not',
      [at('i-1', gives), at('i-2', { ...follows(99), ...gives }), at('i-3', { ...follows(3), ...gives })],
      'copy from i-3',
    ],
    [
      'the only replica is behind',
      [at('i-1', gives), at('i-2', { ...follows(99), ...gives })],
      `wait for i-2: until ${catchUp}`,
    ],
    [
      'no replica applies anything',
      [at('i-1', gives), at('i-2', { ...follows(null), ...gives }), at('i-3')],
      'copy from i-1',
    ],
    ['the replica cannot give any', [at('i-1', gives), at('i-2', follows())], 'copy from i-1'],
    ['nobody can', [at('i-1', {}), at('i-2', follows())], `wait for i-1, i-2: until ${anybody}`],
  ])('gets a copy where older logs are gone: %s', (_, peers, expected) => {
    expect(decide(peers)).toBe(expected);
  });

  it("reports why no server provides a copy, quoting the peers' reasons", () => {
    const peers = [at('i-1', { noCopies: 'its tables have not been checked yet' }), at('i-2')];
    expect(decideSeed({ writer: 'i-1', source: cut, peers, failures: 0, dialect: 'mysql' })).toMatchObject({
      because: expect.stringContaining(
        'no server can provide a copy (i-1: its tables have not been checked yet)',
      ),
    });
  });

  it('tries another donor after each failed copy', () => {
    const peers = [at('i-1'), at('i-2', { ...follows(), ...gives }), at('i-3', { ...follows(), ...gives })];
    expect([0, 1, 2].map((failures) => decide(peers, { failures }))).toEqual([
      'copy from i-2',
      'copy from i-3',
      'copy from i-2',
    ]);
  });

  it("is decided from the record and the agents' reports", () => {
    const roles = known(record({ writers: [writerEntry(1, 'i-2')] }), now);
    const replica = { ...follows(), ...gives };
    const other = { incarnation: 'inc-0' };
    const peers = [
      peer('i-2', {}, gives),
      peer('i-5', other, replica),
      peer('i-3', {}, replica),
      silent('i-4'),
    ];
    const observed = { ...by.observed('i-1'), source: cut };
    const kin = { cluster: 'orders', incarnation: 'inc-1' };
    const seed = seedFrom(facts('i-1', { roles, peers }), observed, 'mysql', 0, kin);
    expect(brief(seed)).toBe('copy from i-3');
  });
});
