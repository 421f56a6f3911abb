/**
 * Notes that a fence has ended a server's process, which systemd cannot tell from a crash or from anybody's stop. Only `agent events`
 * reads this. The files are in memory, so no disk holds a fence up.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson } from '../../lib/json.ts';
import type { Fenceable } from '../../model/lease.ts';
import type { FenceMark } from '../../model/units.ts';
import { textOrEmpty } from '../files/text.ts';

const pathOf = (runtime: string, unit: string): string => join(runtime, `fenced-${unit}`);

/** The first cause stays: a later fence finds the server stopping, and can only add a kill. Never throws. */
export const markFenced = (
  runtime: string,
  { unit, start }: Pick<Fenceable, 'unit' | 'start'>,
  how: Omit<FenceMark, 'start'>,
): void => {
  const first = readFenceMark(runtime, unit);
  const mark: FenceMark =
    first?.start === start ? { ...first, by: how.by === 'kill' ? 'kill' : first.by } : { start, ...how };
  try {
    writeFileSync(pathOf(runtime, unit), JSON.stringify(mark), { mode: 0o600 });
  } catch {
    // The event then names no fence.
  }
};

export const readFenceMark = (runtime: string, unit: string): FenceMark | undefined =>
  parseJson(textOrEmpty(pathOf(runtime, unit))) as FenceMark | undefined;
