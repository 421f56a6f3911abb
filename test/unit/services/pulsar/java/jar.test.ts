/** The jar reader on random jars, whole and damaged. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { textsOf } from '../../../../../src/services/pulsar/java/jar.ts';
import { type Constant, classOf, widths, zipOf } from '../../../../support/java/jar.ts';

const constant = fc.oneof(
  fc.string({ maxLength: 40 }),
  fc.constantFrom(...(Object.keys(widths).map(Number) as Constant[])),
);
const classes = fc.array(
  fc.record({ pool: fc.array(constant, { maxLength: 12 }), stored: fc.boolean(), extra: fc.nat(9) }),
  { minLength: 1, maxLength: 3 },
);
type Classes = typeof classes extends fc.Arbitrary<infer T> ? T : never;

const jarOf = (all: Classes): Buffer =>
  zipOf(all.map(({ pool, ...how }, at) => ({ name: `a/C${at}.class`, content: classOf(pool), ...how })));

it('reads the texts of each class, and none of a class that is not there', async () => {
  await fc.assert(
    fc.property(classes, (all) => {
      const jar = jarOf(all);
      expect([...all, 'absent'].map((_, at) => textsOf(jar, `a/C${at}`))).toEqual([
        ...all.map(({ pool }) => pool.filter((one) => typeof one === 'string')),
        [],
      ]);
    }),
  );
});

it('does not take a class for another whose name has its name in it', () => {
  const names = ['b/a/C.class', 'a/C.class.old', 'a/C.class'];
  const jar = zipOf(names.map((name) => ({ name, content: classOf([name]) })));
  expect(textsOf(jar, 'a/C')).toEqual(['a/C.class']);
});

it('reads a damaged jar, or says that it is damaged', async () => {
  const edits = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.constantFrom(0, 255), fc.nat(255))), {
    maxLength: 4,
  });
  const ends = new Set<string>();
  await fc.assert(
    fc.property(classes, edits, fc.option(fc.nat(), { freq: 2 }), (all, changes, cut) => {
      const jar = jarOf(all);
      for (const [at, byte] of changes) jar[at % jar.length] = byte;
      try {
        textsOf(jar.subarray(0, cut === null ? undefined : cut % jar.length), 'a/C0');
        ends.add('read');
      } catch (error) {
        expect(String(error)).toMatch(/^Error: the jar is damaged: /);
        ends.add('refused');
      }
    }),
    { numRuns: 2_000 },
  );
  expect([...ends].sort()).toEqual(['read', 'refused']);
});

it('does not take a jar that is cut short for one without the class', () => {
  const jar = zipOf([{ name: 'C.class', content: classOf(['text']) }]);
  for (let length = 0; length < jar.length - 2; length += 1)
    expect(() => textsOf(jar.subarray(0, length), 'C'), `${length} bytes`).toThrow('damaged');
});

it('does not unpack a class of many megabytes', () => {
  const jar = zipOf([{ name: 'C.class', content: Buffer.alloc(5 * 1024 ** 2) }]);
  expect(() => textsOf(jar, 'C')).toThrow('damaged');
});
