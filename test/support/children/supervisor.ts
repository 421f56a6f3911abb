/**
 * A supervisor in a process of its own: `supervisor.ts HOME [die|commands]`. It starts every program of HOME and prints what they say.
 * TERM stops it. With `die` it kills itself in the moment in which it has started the last one. With `commands` it also runs some.
 */
import { readdirSync } from 'node:fs';
import { systemClock } from '../../../src/host/clock/system.ts';
import { plainProcesses } from '../../../src/host/processes/plain.ts';
import { dismissWarden } from '../../../src/host/processes/warden.ts';
import { childUnits, passSignalsOn } from '../../../src/host/units/children.ts';

const [home = '', mode] = process.argv.slice(2);
const ctx = { deadlineMs: 60_000, signal: new AbortController().signal };
const say = (line: string): void => void process.stdout.write(`${line}\n`);
const units = childUnits({
  home,
  clock: systemClock(),
  output: (_unit, _stream, line) => say(line),
  changed: (unit, note) => say(`${unit}: ${note}`),
});
passSignalsOn(units);
process.on('SIGTERM', () => void units.stopAll().then(dismissWarden));

const names = readdirSync(`${home}/programs`).map((file) => file.replace(/\.json$/, ''));
const starts = names.map((name) => units.start(name, ctx));
if (mode === 'die') process.kill(process.pid, 'SIGKILL');
await Promise.all(starts);
if (mode === 'commands') {
  const processes = plainProcesses();
  const codes = Array.from({ length: 40 }, async (_, code) => {
    const argv = ['sh', '-c', `(true &); exit ${code}`];
    return (
      await (code % 2 ? processes.run(argv, {}, ctx) : processes.runTransient(argv, { description: '' }, ctx))
    ).code;
  });
  say(`codes ${(await Promise.all(codes)).join(' ')}`);
}
