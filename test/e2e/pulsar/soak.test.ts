/** Pulsar's soak that is interrupted in its second round ends the fault, and still reads every acknowledged message. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { longMs, top } from '../../support/pulsar/scripts.ts';

it(
  'reads all topics from the start after SIGINT',
  async () => {
    const args = ['lab/soak/main.ts', 'faults', '--server', 'pulsar', '--only', 'frozen'];
    const soak = spawn(process.execPath, args, { cwd: top, stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void soak.kill());
    const ended = once(soak, 'close');
    let said = '';
    for await (const line of createInterface({ input: soak.stdout })) {
      said += `${line}\n`;
      if (line.startsWith('round 2 ')) soak.kill('SIGINT');
    }
    expect(await ended, said).toEqual([0, null]);
    expect(said).toMatch(/^(\d+) messages acknowledged, \1 of them consumed, \1 read again from the start$/m);
    expect(said).toContain('\n1 of 50 rounds passed.');
  },
  longMs,
);
