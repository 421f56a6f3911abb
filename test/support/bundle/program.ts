/** The file of a build that holds the agent's chunks. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { openShelf } from '../../../packaging/loader/shelf.ts';

export const programIn = (folder: string): string =>
  join(folder, readdirSync(folder).find((name) => /^program-\w+\.js$/.test(name)) ?? 'no program');

export const chunksOf = (program: string): ReadonlyMap<string, string> => {
  const shelf = openShelf(program);
  return new Map(Object.keys(shelf.places).map((name) => [name, shelf.read(name).toString()]));
};
