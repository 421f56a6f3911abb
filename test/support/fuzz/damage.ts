/** Makes damaged input from valid input: by edits of its bytes, and of its values if it is JSON. */
import * as fc from 'fast-check';
import { parseJson } from '../../../src/lib/json.ts';

const texts = [
  ...[
    '',
    ' ',
    '\n',
    '\r\n',
    '\0',
    '\t',
    '\u001b[2J',
    '\ud800',
    '\ufeff',
    '%',
    '\\',
    '"',
    "'",
    '/',
    '../',
    ':',
    ',',
    '-',
  ],
  ...['__proto__', 'constructor', 'toString', '0', '-1', '1e999', '9'.repeat(400)],
];
/** The edges of lengths and counts, in both byte orders and as a varint. */
const edges = [
  '00',
  '7f',
  '80',
  'ff',
  '00000000',
  '7fffffff',
  'ffffff7f',
  '80000000',
  'ffffffff',
  `${'ff'.repeat(9)}01`,
];

const place = fc.noBias(fc.nat(2 ** 20));
const inserted = fc.oneof(
  fc.constantFrom(...texts).map((text) => Buffer.from(text)),
  fc.constantFrom(...edges).map((hex) => Buffer.from(hex, 'hex')),
  fc.uint8Array({ minLength: 1, maxLength: 4 }),
);

type Edit = (input: Buffer) => Buffer;

const spliced =
  (where: number, removed: number, put: (rest: Buffer) => Uint8Array): Edit =>
  (input) => {
    const at = where % (input.length + 1);
    return Buffer.concat([input.subarray(0, at), put(input.subarray(at)), input.subarray(at + removed)]);
  };

const byteEdit = (growth: number): fc.Arbitrary<Edit> =>
  fc.oneof(
    {
      weight: 4,
      arbitrary: fc.tuple(place, inserted).map(([at, put]) => spliced(at, put.length, () => put)),
    },
    {
      weight: 2,
      arbitrary: fc.tuple(place, fc.nat(12), inserted).map(([at, n, put]) => spliced(at, n, () => put)),
    },
    place.map((at) => spliced(at, Number.POSITIVE_INFINITY, () => Buffer.alloc(0))),
    fc
      .tuple(place, fc.integer({ min: 1, max: 24 }))
      .map(([at, n]) =>
        spliced(at, 0, (rest) =>
          rest.length === 0 ? rest : Buffer.alloc(growth - (growth % n), rest.subarray(0, n)),
        ),
      ),
  );

/** As JSON text, because JSON.stringify cannot write all of them. */
const oddValue = fc.oneof(
  fc.constantFrom(
    'null',
    'true',
    '0',
    '-1',
    '0.5',
    '1e999',
    '9007199254740991',
    '[]',
    '{}',
    '[null]',
    '[[]]',
  ),
  fc.constantFrom(
    '{"toString":0,"valueOf":0}',
    '{"__proto__":{"v":1}}',
    `${'['.repeat(8_000)}${']'.repeat(8_000)}`,
  ),
  fc.constantFrom(...texts).map((text) => JSON.stringify(text)),
);

type Slot = readonly [parent: Record<string, unknown>, key: string];

const slotsIn = (value: unknown): readonly Slot[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, inner]) => [[value, key] as Slot, ...slotsIn(inner)])
    : [];

const valueEdit = fc.record({
  at: place,
  how: fc.constantFrom('replace', 'replace', 'remove', 'append', 'add'),
  value: oddValue,
  text: fc.constantFrom(...texts),
});

const withOddValues = (sample: Buffer): fc.Arbitrary<Buffer> =>
  fc.array(valueEdit, { minLength: 1, maxLength: 2 }).map((edits) => {
    const document = parseJson(String(sample));
    const slots = slotsIn(document);
    for (const [n, { at, how, text }] of edits.entries()) {
      const [parent, key] = slots[at % slots.length] ?? [{}, ''];
      const old = parent[key];
      const value = how === 'append' && typeof old === 'string' ? `${old}${text}x` : `<edit ${n}>`;
      if (how === 'remove') delete parent[key];
      else
        Object.defineProperty(parent, how === 'add' ? text : key, {
          value,
          enumerable: true,
          configurable: true,
        });
    }
    return Buffer.from(
      JSON.stringify(document).replaceAll(/"<edit (\d)>"/g, (_, n) => edits[Number(n)]?.value ?? ''),
    );
  });

/** `growth`: how many bytes an edit adds that repeats a piece of the input. */
export const damaged = (sample: Buffer, growth: number): fc.Arbitrary<Buffer> => {
  const bytes = fc
    .array(byteEdit(growth), { minLength: 1, maxLength: 3 })
    .map((edits) => edits.reduce((input, edit) => edit(input), sample));
  const isJson = slotsIn(parseJson(String(sample))).length > 0;
  return isJson ? fc.oneof(bytes, { weight: 3, arbitrary: withOddValues(sample) }) : bytes;
};
