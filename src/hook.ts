/**
 * `agent failover-hook --phase PHASE`: one durable file in the inbox, one line, exit. It opens no socket
 * and loads nothing else, because Orchestrator waits for it in the middle of a recovery. The launcher
 * reads "<exit code> <stored|lost|none> <line>" from it and passes code and line on.
 */
import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { inboxDirectory, vetoPath } from './model/places.ts';
import { printable } from './operations/hooks/events/shapes.ts';
import { answerHook } from './operations/hooks/inbox/answer.ts';

/**
 * Twelve random hex digits. Loading node:crypto would take longer than the rest of the hook, and time and pid are unique already.
 */
const randomHex = (): string => {
  const bytes = Buffer.alloc(6);
  try {
    const fd = openSync('/dev/urandom', 'r');
    readSync(fd, bytes);
    closeSync(fd);
  } catch {
    bytes.writeUIntBE(Number(process.hrtime.bigint() % 2n ** 48n), 0, 6);
  }
  return bytes.toString('hex');
};

const answer = answerHook({
  argv: process.argv.slice(2),
  env: process.env,
  at: Date.now(),
  pid: process.pid,
  random: randomHex(),
  inbox: inboxDirectory,
  veto: vetoPath,
});

try {
  // The launcher reads one line.
  writeSync(1, `${answer.code} ${answer.kept} ${printable(answer.line, 4000)}\n`);
} catch {
  // The launcher may have timed out and exited. The event is stored all the same.
}
process.exit(0);
