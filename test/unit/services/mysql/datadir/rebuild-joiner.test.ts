/** A rebuild needs no Orchestrator: a host without a vote runs none, and a voter's may be down. */
import { expect, it } from 'vitest';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant } from '../../../../support/builders/rebuild.ts';

it.each([[['i-1', 'i-3']], [['i-1', 'i-2', 'i-3']]])(
  'without Orchestrator i-2 gets a plan where the voters are %j',
  (members) => {
    const voters = [by.votersEntry(members)];
    const record = by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)], voters });
    const facts = cluster({
      roles: known(record, by.now),
      arbiter: unknown('orchestrator.service is inactive'),
    });
    expect(rebuild(inputOf(), facts, errant()).decision.kind).toBe('plan');
  },
);
