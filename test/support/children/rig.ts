/** The adapter over real children in a folder of its own, with all that it tells. It is cleared away when the test ends. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { type ChildrenOptions, childUnits } from '../../../src/host/units/children.ts';
import { type StoredProgram, unitNameOf } from '../../../src/model/program.ts';
import { store } from './programs.ts';

export const ctx = { deadlineMs: 60_000, signal: new AbortController().signal };
export const patiently = { timeout: 60_000, interval: 10 };

export const newHome = (): string => {
  const home = mkdtempSync(join(tmpdir(), 'hostkeel-children-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  return home;
};

export const rig = (given: Partial<ChildrenOptions> = {}) => {
  const home = newHome();
  const lines: { unit: string; stream: string; line: string }[] = [];
  const units = childUnits({
    home,
    clock: systemClock(),
    output: (unit, stream, line) => void lines.push({ unit, stream, line }),
    changed: () => undefined,
    ...given,
  });
  onTestFinished(() => units.killAll());
  return {
    home,
    units,
    start(service: string, program: StoredProgram) {
      store(home, unitNameOf(service), program);
      return units.start(unitNameOf(service), ctx);
    },
    state: async (service: string) => (await units.states([unitNameOf(service)], ctx))[0],
    said: (service: string, stream = 'stdout'): readonly string[] =>
      lines
        .filter((its) => its.unit === unitNameOf(service) && its.stream === stream)
        .map(({ line }) => line),
  };
};
