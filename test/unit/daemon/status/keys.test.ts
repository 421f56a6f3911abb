/** What members say of their keys, and for whom a rotation waits. */
import { expect, it } from 'vitest';
import { appliedKeys } from '../../../../src/daemon/status/keys.ts';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import { keysReport } from '../../../../src/status/reports/keys.ts';
import * as by from '../../../support/builders/mysql.ts';
import { viewSample } from '../../../support/builders/view.ts';

it('calls a service unfinished whose server is behind although no stage waits', () => {
  const sample = viewSample().snapshot();
  const published = {
    a: { keysPending: true },
    b: { logins: { presents: 'none', current: false } },
    c: { logins: { presents: 'none', current: true } },
  };
  const latest = sample && {
    ...sample,
    facts: { ...by.facts(), published },
    outcome: { ...sample.outcome, stages: [] },
  };
  const sent = JSON.stringify(by.peerStatus('i-1', appliedKeys({ latest })));
  expect(decodeStatus(sent)).toMatchObject({ keys: { unfinished: ['a', 'b'] } });
});

it('lists a member whose agent is starting, and one that was not asked yet', () => {
  const keys = { ids: {}, unfinished: [] };
  const facts = { ...by.facts(), peers: [by.peer('i-2')] };
  const own = by.peerStatus('i-1', { keys });
  expect(keysReport({ facts, own, names: {}, config: by.config(), services: [] }).members).toEqual([
    { name: 'i-1', keys },
    { name: 'i-2', because: expect.stringContaining('is starting') },
    { name: 'i-3', because: expect.stringContaining('does not answer') },
  ]);
});
