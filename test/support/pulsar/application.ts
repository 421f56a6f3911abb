/** An application on Pulsar's own client. Each order has a connection of its own. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { frugalFlags } from './frugal.ts';
import type { LabHost } from './host.ts';
import { optionOf } from './secure.ts';

type Order = 'send' | 'acknowledge-even' | 'count-even';

export interface Application {
  /** Answers a number, or the client's error. */
  ask(token: string, order: Order, topic: string, count: number): Promise<string>;
  stop(): void;
}

export const startApplication = (distribution: string, brokers: readonly LabHost[]): Application => {
  const url = `pulsar://${brokers.map((host) => `${host.address}:${optionOf(host, 'broker', 'port')}`)}`;
  const program = ['-cp', `${distribution}/lib/*`, join(import.meta.dirname, 'Application.java')];
  const child = spawn('java', [...frugalFlags, '-Xmx256m', ...program, url], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    async ask(token, order, topic, count) {
      child.stdin.write(`${token} ${order} ${topic} ${count}\n`);
      for (;;) {
        const { done, value } = await lines.next();
        if (done) throw new Error('the application has ended');
        if (value.startsWith('answer ')) return value.slice('answer '.length);
      }
    },
    stop: () => void child.kill('SIGKILL'),
  };
};
