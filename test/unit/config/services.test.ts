import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findCycles, selectServices } from '../../../src/config/services.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import { base, load, problemsOf } from './sample.ts';

const services = (lines: string): string => `${base}services:\n${lines}`;
const three = services(`  db: { profile: database }
  web: { profile: manager, options: { port: 80 }, depends_on: [db] }
  cache: { profile: database }
`);

describe('services', () => {
  it('are refused when they wait for each other, with every member of the cycle', async () => {
    const circle = services(`  a: { profile: database, depends_on: [b] }
  b: { profile: database, depends_on: [c] }
  c: { profile: database, depends_on: [a] }
`);
    expect(await problemsOf(circle)).toEqual([
      'agent.yaml:7:39: services.a.depends_on: dependency cycle: a → b → c → a; remove one of these dependencies',
    ]);
  });

  it('are refused when they depend on what does not exist', async () => {
    const unknown = services(`  db: { profile: database }
  web: { profile: manager, options: { port: 80 }, depends_on: [bd, mail] }
`);
    expect(await problemsOf(unknown)).toEqual([
      'agent.yaml:8:64: services.web.depends_on[0]: service web depends on "bd", which does not exist, did you mean "db"?',
      'agent.yaml:8:68: services.web.depends_on[1]: service web depends on "mail", which does not exist: services are db, web',
    ]);
  });

  it('need a profile that exists', async () => {
    expect(await problemsOf(services('  db: { profile: postgres }\n  x: {}\n  y:\n'))).toEqual([
      'agent.yaml:7:18: services.db.profile: there is no profile "postgres": profiles are database, manager',
      'agent.yaml:8:3: services.x.profile: is missing: expected the kind of service',
      'agent.yaml:9:5: services.y: expected a mapping, found nothing',
    ]);
  });

  it('have their options validated by their profile, beyond its schema too, at the key that it names', async () => {
    const text = services(`  db:
    profile: database
    options:
      raw: { server_id: "7" }
`).replace('name: orders', 'name: forbidden');
    expect(await problemsOf(text)).toEqual([
      'agent.yaml:9:5: services.db.options: this cluster has no database',
      'agent.yaml:10:25: services.db.options.raw.server_id: is managed by the agent',
    ]);
  });

  it('keep problems of options when the rest of the service is wrong too', async () => {
    const text = services('  db: { profile: database, stage: { timout: 5m }, options: { patience: 10 } }\n');
    expect(await problemsOf(text)).toEqual([
      'agent.yaml:7:37: services.db.stage.timout: unknown key, did you mean "timeout"?',
      'agent.yaml:7:72: services.db.options.patience: expected a duration such as 500ms, 30s, 5m or 2h, found the number 10',
    ]);
  });
});

describe('the cycles of a graph', () => {
  const graph = (edges: { readonly [name: string]: readonly string[] }) => new Map(Object.entries(edges));

  it('are found, each once', () => {
    expect(findCycles(graph({ a: ['b'], b: ['a'], c: ['c'], d: ['a'] }))).toEqual([
      ['a', 'b', 'a'],
      ['c', 'c'],
    ]);
    expect(findCycles(graph({ a: ['b', 'c'], b: ['d'], c: ['d'], d: [] }))).toEqual([]);
  });

  it('are exactly those of graphs that have no order', async () => {
    const name = fc.constantFrom<string>('a', 'b', 'c', 'd', 'e');
    await fc.assert(
      fc.property(fc.dictionary(name, fc.uniqueArray(name, { maxLength: 3 })), (edges) => {
        const cycles = findCycles(graph(edges));
        for (const cycle of cycles) {
          expect(cycle[0]).toBe(cycle.at(-1));
          for (const [i, n] of cycle.slice(0, -1).entries()) expect(edges[n]).toContain(cycle[i + 1]);
        }
        expect(cycles.length > 0).toBe(!hasOrder(edges));
      }),
    );
  });

  /** Takes away what depends on nothing that is left, as long as there is any. */
  const hasOrder = (edges: { readonly [name: string]: readonly string[] }): boolean => {
    let left = Object.keys(edges);
    for (;;) {
      const rest = left.filter((n) => edges[n]?.some((d) => left.includes(d)));
      if (rest.length === left.length) return left.length === 0;
      left = rest;
    }
  };
});

describe('the services of a host', () => {
  const select = async (tags: { readonly [name: string]: string }) =>
    selectServices((await load(three)).config, tags);

  it('are all of them without the tag', async () => {
    expect(await select({ Name: 'x' })).toEqual(['db', 'web', 'cache']);
  });

  it('are those of the tag, in the order of the configuration', async () => {
    expect(await select({ 'hostkeel:services': ' cache , db,' })).toEqual(['db', 'cache']);
    expect(await select({ 'hostkeel:services': '' })).toEqual([]);
  });

  it('are an error when the tag names one that does not exist', async () => {
    await expect(select({ 'hostkeel:services': 'db,chache' })).rejects.toMatchObject({
      name: 'OperatorError',
      exit: 'config',
      message: 'instance tag hostkeel:services: there is no service "chache", did you mean "cache"?',
      remedy: 'correct the tag, or add the service to the configuration',
    });
  });

  it('are an error when one of them depends on one that is left out', async () => {
    const refused = select({ 'hostkeel:services': 'web' });
    await expect(refused).rejects.toThrow(
      'instance tag hostkeel:services: web depends on db, which the tag does not list',
    );
    await expect(refused).rejects.toBeInstanceOf(OperatorError);
  });
});
