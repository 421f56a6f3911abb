/** Runs the lab's commands as a person types them at the top of the checkout. */
import { join } from 'node:path';
import type { ExecResult } from '../../../lab/bed/index.ts';
import { run } from '../../../lab/bed/run.ts';

export const top = join(import.meta.dirname, '../../..');
export const longMs = 2_400_000;

export const typed = (command: string): Promise<ExecResult> =>
  run(['sh', '-c', command], { cwd: top, env: process.env as Record<string, string>, timeoutMs: longMs });

/** Of a command that must succeed. */
export const outputOf = async (command: string): Promise<string> => {
  const { code, stdout, stderr } = await typed(command);
  if (code !== 0) throw new Error(`${command}: ended with ${code}\n${stdout}${stderr}`);
  return stdout;
};
