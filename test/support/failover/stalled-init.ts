/** A primary whose host does nothing for its lease any more, and a client that stays with it. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import type { Load } from '../../../lab/client/load.ts';
import { isShut, writableHostsOf } from '../../../lab/cluster/look.ts';

/** Stops the host's systemd. Returns what lets it go on. */
export const stallInit = (host: Host): (() => void) => {
  const pid = host.leaderPid();
  if (pid === undefined) throw new Error(`${host.name} is off`);
  process.kill(pid, 'SIGSTOP');
  return () => void process.kill(pid, 'SIGCONT');
};

/** Needs no systemd. */
export const agentPidOf = async (host: Host): Promise<string> =>
  (await host.run(['sed', '-n', 's/^pid=//p', '/run/hostkeel/lease'])).trim();

export const untilKept = (host: Host): Promise<unknown> =>
  expect.poll(async () => (await host.exec(['pgrep', '-f', 'keeper.mjs'])).code, { timeout: 30_000 }).toBe(0);

/** No process that could fence the server is left, so it is still writable when its successor is, and serves nobody. */
export const replacedWithoutInit = async (
  load: Load,
  old: Host,
  replicas: readonly Host[],
): Promise<void> => {
  const agent = await agentPidOf(old);
  const resume = stallInit(old);
  try {
    await old.run(['sh', '-c', `kill -KILL ${agent} $(pgrep -f 'keepe[r].mjs')`]);
    await load.untilAcknowledged(Date.now(), replicas, 120_000);
    expect({ writable: await writableHostsOf([old]), isShut: await isShut(old) }).toEqual({
      writable: [old.name],
      isShut: true,
    });
  } finally {
    resume();
  }
};
