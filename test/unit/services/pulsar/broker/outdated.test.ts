/** When a broker's agent unloads its bundles. */
import { expect, it } from 'vitest';
import { withNotes } from '../../../../../src/model/note.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import { unloadingOutdated } from '../../../../../src/services/pulsar/broker/outdated.ts';
import { idOf } from '../../../../support/builders/bookkeeper.ts';
import * as by from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import type { FakeTree } from '../../../../support/zookeeper/tree.ts';

const owned = Array.from({ length: 40 }, (_, at) => `shop/n${at}/0x00000000_0xffffffff`);
const bundles = [...owned, 'pulsar/10.0.0.1:8080/0x00000000_0xffffffff'];
const withThird = () => by.tree(1, 2).put(`/ledgers/cookies/${idOf(3)}`);

/** What a new agent unloads in ten passes on each tree. The broker gets each bundle back at once. */
const unloadedOn = (...trees: readonly FakeTree[]): readonly (readonly string[])[] => {
  let state = emptyState;
  const pass = (tree: FakeTree): readonly string[] =>
    unloadingOutdated(brokerProfile)
      .desired(by.input(), facts(1, { state }), { ...by.observed({ zookeeper: by.seen(tree) }), bundles })
      .flatMap(({ wants }) => wants)
      .flatMap((want) => {
        const step = want.kind === 'do' ? want.step : undefined;
        if (step?.kind === 'state.note') state = withNotes(state, step.notes);
        return (step?.kind === 'api.call' && /namespaces\/(.*)\/unload/.exec(step.url)?.[1]) || [];
      });
  return trees.map((tree) => Array.from({ length: 10 }, () => pass(tree)).flat());
};

it('unloads nothing while bookies join and restart', () => {
  expect(unloadedOn(by.tree(1, 2), by.tree(1, 2, 3), withThird(), by.tree(1, 2, 3)).flat()).toEqual([]);
});

it('unloads each bundle once after a bookie is decommissioned', () => {
  expect(unloadedOn(withThird(), by.tree(1, 2))).toEqual([[], owned.toSorted()]);
});

it('unloads them when autorecovery has ended, although the bookie may still come back', () => {
  const copying = withThird().put('/ledgers/underreplication/ledgers/0000');
  expect(unloadedOn(copying, withThird())).toEqual([[], owned.toSorted()]);
});
