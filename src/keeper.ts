/** The keeper of the lease (guard/keeper/keeper.ts). The agent starts it with the runtime directory, and systemd ends it with the agent. */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { systemGate } from './guard/gate/system.ts';
import { Keeper } from './guard/keeper/keeper.ts';
import { decodeMandate } from './guard/keeper/mandate-line.ts';
import { tmpfsLease } from './guard/lease-file/tmpfs.ts';
import { renewalFromOthers } from './guard/renewal.ts';
import { renewingUnit } from './guard/restart-renewal.ts';
import { systemClock } from './host/clock/system.ts';
import { markFenced } from './host/events/fence-marks.ts';
import { createHttp } from './host/http/node.ts';
import { notifier, watchdogLine } from './host/native/notify.ts';
import { runAside } from './host/processes/companion.ts';
import { systemProcesses } from './host/processes/system.ts';
import { killStart } from './host/units/kill-start.ts';
import { runtimeDirectory } from './model/places.ts';
import type { SecretBundle } from './model/secret.ts';
import { createHttpPeers, newAsker } from './providers/peers/http.ts';

const runtime = process.argv[2] ?? runtimeDirectory;
const clock = systemClock();
const client = { http: createHttp(), asker: newAsker() };
const notify = notifier(process.env['NOTIFY_SOCKET']);
let key: SecretBundle | undefined;

const keeper = new Keeper({
  clock,
  file: tmpfsLease(runtime),
  gate: systemGate('keeper', { clock, processes: systemProcesses() }),
  prove: ({ epoch }, { port, ...electorate }) =>
    renewalFromOthers({ ...electorate, epoch, key }, createHttpPeers({ ...client, port })),
  kill: (guarded) => {
    if (!killStart(guarded.unit, guarded.start)) return false;
    markFenced(runtime, guarded, { by: 'kill', cause: 'unattended' });
    return true;
  },
  watch: (ms) => notify([watchdogLine(ms)]),
  startRenewer: () => runAside('systemctl', ['start', '--no-block', renewingUnit]),
  // In the form of the agent's warnings.
  say: (msg) => process.stderr.write(`${JSON.stringify({ level: 40, time: clock.now().wall, msg })}\n`),
});

/** How long it outlives its agent where systemd is stalled, ms. By then it has killed the server. */
const abandonedMs = 30_000;

let timer: NodeJS.Timeout | undefined;
const look = (): void => {
  clearTimeout(timer);
  timer = setTimeout(look, keeper.look());
};

// `systemctl kill` signals every process of the unit.
for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
const stopped = once(process, 'SIGTERM');

for await (const line of createInterface({ input: process.stdin })) {
  const told = decodeMandate(line);
  if (told === undefined) break;
  key = told.key;
  keeper.take(told.mandate);
  look();
}
keeper.abandon();
setTimeout(() => process.exit(0), abandonedMs);
// A unit that was masked has lost its KillMode=, so systemd waits for the keeper before it starts hostkeel-close.service.
await stopped;
process.exit(0);
