import { expect, it } from 'vitest';
import { lookForMemoryTables } from '../../../src/data/backup/logs/memory-tables.ts';

const hour = 3_600_000;
const look = { v: 1, at: 0 } as const;

it('a server is asked for tables of the engine MEMORY once an hour, also after it did not answer', async () => {
  const found = async () => ['shop.carts'];
  const first = await lookForMemoryTables(look, hour, found);
  expect(first).toEqual({ at: hour, tables: ['shop.carts'] });
  const noted = { ...look, ...(first && { memory: first }) };
  expect(await lookForMemoryTables(noted, 2 * hour - 1, found)).toBeUndefined();
  const silent = () => Promise.reject(new Error('it takes too long'));
  expect(await lookForMemoryTables(noted, 2 * hour, silent)).toEqual({
    at: 2 * hour,
    tables: ['shop.carts'],
  });
  expect(await lookForMemoryTables(look, hour, silent)).toEqual({ at: hour, tables: [] });
});

it('and again after its clock was set back', async () => {
  const noted = { ...look, memory: { at: 5 * hour, tables: ['shop.carts'] } };
  expect(await lookForMemoryTables(noted, hour, async () => [])).toEqual({ at: hour, tables: [] });
});
