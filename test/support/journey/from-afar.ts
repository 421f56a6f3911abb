/** A step for any journey: commands from a machine that is no member, and from one member on another. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { idOf } from '../../../lab/cluster/cluster.ts';
import { asOperator } from '../../../lab/cluster/operator.ts';
import { operate } from './steps.ts';

export const pauseFromAfar = async (
  place: Parameters<typeof asOperator>[0],
  one: Host,
  other: Host,
  group = 'orders',
): Promise<void> => {
  const paused = await asOperator(place, ['pause', '--group', group, '--host', idOf(one), '--format=json']);
  expect(paused).toMatchObject({ code: 0, stdout: expect.stringContaining(':user/operator') });
  const [, id] = /attach (\w{16})/.exec(await operate(other, `resume --host ${one.name}`)) ?? [];
  expect(await operate(other, `attach ${id} --host ${one.name}`)).toBe('resumed\n');
};

/** Runs `agent LINE --group orders`, which must succeed. Returns its standard output. */
export const operateFromAfar = async (
  place: Parameters<typeof asOperator>[0],
  line: string,
): Promise<string> => {
  const { code, stdout, stderr } = await asOperator(place, [...line.split(' '), '--group', 'orders']);
  expect(code, stderr + stdout).toBe(0);
  return stdout;
};
