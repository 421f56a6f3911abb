/** Each environment that the real Orchestrator gave a hook is understood as the table says that was written from the recordings. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { factsOf } from '../../src/operations/hooks/events/decode.ts';
import { makeEvent } from '../../src/operations/hooks/events/event.ts';
import { type RecordedHook, recordedHooks } from '../support/recordings/hooks.ts';

const table = readFileSync(join(import.meta.dirname, 'hook-environments.txt'), 'utf8');

/** One line a hook, below its scenario. */
const rows = table.split('\n').flatMap((line, i, all) => {
  const cells = line.split(/ +/);
  if (i < 2 || line === '' || line.startsWith('## ')) return [];
  const heading = all.slice(0, i).findLast((above) => above.startsWith('## ')) ?? '';
  return [{ scenario: heading.slice(3), cells }];
});

const shown = (text: string | undefined): string => (text === undefined || text === '' ? '-' : text);

const understood = ({ scenario, phase, env }: RecordedHook) => {
  const facts = factsOf(makeEvent(phase, env, 1, 2));
  const uid = facts.uid?.replace(/^(\d+:[0-9a-f]{8})[0-9a-f]{56}$/, '$1');
  // Host and port apart, also where Orchestrator says both in one value.
  const endpoints = [facts.failed, facts.successor].map((e) => shown(e && `${e.host}:${e.port}`));
  return {
    scenario,
    cells: [facts.phase, shown(facts.failureType), ...endpoints, shown(uid), shown(facts.command)],
  };
};

it('of all recorded hooks, in their order', () => {
  const hooks = recordedHooks();
  expect(hooks.length).toBe(151);
  expect(hooks.map(understood)).toEqual(rows);
});

it('and none of them is reported as invalid', () => {
  const faults = recordedHooks().flatMap(({ phase, env }) => makeEvent(phase, env, 1, 2).invalid);
  expect(faults).toEqual([]);
});
