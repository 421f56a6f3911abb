/** Which failures count as damaged data, and when a server outside the quorum is repaired or restarted. */
import { expect, it } from 'vitest';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { desired } from '../../../../../src/services/pulsar/zookeeper/desired.ts';
import { loadErrorIn } from '../../../../../src/services/pulsar/zookeeper/load-error.ts';
import type { Observed } from '../../../../../src/services/pulsar/zookeeper/observed.ts';
import * as by from '../../../../support/builders/zookeeper.ts';
import { instant } from '../../../../support/membership/build.ts';

const exit = (cause: string, method = 'loadDataBase') => [
  'ERROR QuorumPeerMain - Unexpected exception, exiting abnormally',
  'java.lang.RuntimeException: Unable to run quorum server ',
  `\tat org.apache.zookeeper.server.quorum.QuorumPeer.${method}(QuorumPeer.java:1248)`,
  `Caused by: ${cause}`,
];
const torn = 'java.io.IOException: CRC check failed';

it.each([
  [exit(torn), torn],
  [[...exit(torn), 'Started hostkeel-zookeeper.service'], undefined],
  [exit('java.io.FileNotFoundException: log.1 (Permission denied)'), undefined],
  [exit('java.io.IOException: No space left on device'), undefined],
  [exit('java.net.BindException: Address already in use', 'start'), undefined],
])("takes only the last run's failure to load its files for damage: %#", (journal, error) => {
  expect(loadErrorIn(journal)).toBe(error);
});

const outside = (kind: 'refused' | 'not-serving', more: Partial<Observed>): Observed =>
  by.observed(1, { srvr: { kind }, mntr: { kind }, conf: { kind }, ...more });
const wantsOf = (observed: Observed, facts = by.facts()) =>
  desired(by.input(), facts, observed)[0]?.wants ?? [];

it('moves files only while the others are a synced quorum, whatever their agents said before', () => {
  const damaged = outside('refused', { loadError: torn });
  const firsts = [
    wantsOf(damaged),
    wantsOf({ ...damaged, others: { 2: { kind: 'not-serving' } } }),
    wantsOf(damaged, by.facts(1, {}, { 3: { synced: 0 } })),
  ].map(([first]) => first?.kind);
  expect(firsts).toEqual(['do', 'refuse', 'refuse']);
});

it('starts no half-repaired server while the role store is unreachable', () => {
  const starts = (...entries: string[]) =>
    wantsOf(
      outside('refused', {
        unit: known(by.unit({ active: 'inactive' }), instant(0)),
        data: known(by.data(1, { entries }), instant(0)),
      }),
      by.facts(1, { roles: unknown('throttled') }),
    ).some(({ kind }) => kind === 'do');
  expect([starts('myid'), starts('myid', 'repairing')]).toEqual([true, false]);
});

it('restarts a server at once that has lost its leader before it loaded a new address', () => {
  const moved = by.slot(2, 4, { epoch: 2, founding: false });
  const roles = known(by.formed({ slots: [by.slot(1), by.slot(2), moved, by.slot(3)] }), instant(60_000));
  const ruleOf = (laterMs: number) => {
    const unit = known(by.unit({ startedAt: Date.parse(moved.at) + laterMs }), instant(0));
    return wantsOf(outside('not-serving', { unit }), by.facts(1, { roles })).find(
      (want) => want.kind === 'unit',
    )?.restart;
  };
  expect([ruleOf(-1_000), ruleOf(1_000)]).toEqual(['free', 'held']);
});
