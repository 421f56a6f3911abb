/** Restarts a lab's broker with other settings, and tells what its agent makes of that start. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { JsonObject } from '../../../src/model/json.ts';
import { servedNote } from '../../../src/services/common/desired-canary.ts';
import { brokerSettings } from './frugal.ts';
import type { LabHost } from './host.ts';

export const hasPassed = (host: LabHost): boolean =>
  servedNote('broker').read(host.state).invocation === `start-${host.service('broker').starts}`;

/** One pass. Answers why the gate holds the broker; undefined if it has passed, or is not at the gate. */
export const heldBecause = async (host: LabHost): Promise<string | undefined> =>
  (await host.pass())
    .filter((want) => want.kind === 'wait')
    .find((want) => want.until.endsWith('delivers a message'))?.because;

/** Resolves when the agent has tried the new process once. False if that ends, or never answers on its web port. */
export const restartBroker = async (host: LabHost, settings: JsonObject): Promise<boolean> => {
  const broker = host.service('broker');
  const before = broker.starts;
  host.configure('broker', { settings: { ...brokerSettings, ...settings } });
  for (const end = Date.now() + 240_000; Date.now() < end; await sleep(1_000)) {
    const isNew = broker.starts > before;
    if (isNew && (broker.process?.running !== true || broker.starts > before + 1)) return false;
    broker.hasTurn = !isNew;
    const because = await heldBecause(host);
    if (isNew && (hasPassed(host) || (because !== undefined && because !== 'nothing listens'))) return true;
  }
  return false;
};
