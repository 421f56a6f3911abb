/** docs/reference/reports.md, from the declarations of reports and notes. */
import { join } from 'node:path';
import * as z from 'zod';
import type { Fields } from '../../../src/model/fields.ts';
import { sources, textOf, top } from '../architecture/graph.ts';
import { code, markdownTable, page } from './markdown.ts';

export interface Declaration {
  readonly kind: 'report' | 'note';
  readonly key?: string;
  readonly about: string;
  readonly fields: Fields;
  readonly file: string;
}

export const declarations = async (): Promise<readonly Declaration[]> => {
  const found: Declaration[] = [];
  for (const file of sources()) {
    const count = textOf(file).match(/\bdeclare(Report|Note)\(/g)?.length ?? 0;
    if (count === 0) continue;
    const exported = Object.values<Declaration | undefined>(await import(join(top, file)));
    const own = exported.flatMap((one) =>
      one?.kind === 'report' || one?.kind === 'note' ? [{ ...one, file }] : [],
    );
    if (own.length !== count)
      throw new Error(`${file} does not export each report and note that it declares`);
    found.push(...own);
  }
  return found;
};

type Schema = z.core.JSONSchema.JSONSchema;

const typeOf = (schema: Schema): string => {
  if (schema.anyOf !== undefined) return schema.anyOf.map(typeOf).join(' or ');
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${value}\``).join(', ');
  if (schema.type === 'array') return 'list';
  const names = Object.entries(schema.properties ?? {}).filter(([, one]) => !(one as Schema).description);
  return names.length > 0
    ? `{ ${names.map(([name]) => name).join(', ')} }`
    : [schema.type ?? 'object'].flat().join(' or ');
};

/** A field of an object has a row of its own if it has a meaning of its own. */
const rowsOf = ({ properties = {} }: Schema, prefix = ''): readonly (readonly string[])[] =>
  Object.entries(properties as { [name: string]: Schema }).flatMap(([name, schema]) =>
    schema.description === undefined
      ? []
      : [[code(prefix + name), typeOf(schema), schema.description], ...rowsOf(schema, `${prefix}${name}.`)],
  );

const sectionOf = ({ key, about, fields, file }: Declaration): readonly string[] => [
  `### ${key === undefined ? about : code(key)}`,
  `${key === undefined ? '' : `${about}. `}Declared in ${code(file)}.`,
  markdownTable(
    ['field', 'type', 'meaning'],
    rowsOf(z.toJSONSchema(z.object(fields), { unrepresentable: 'any' })),
  ),
];

export const reportsPage = async (): Promise<string> => {
  const all = await declarations();
  const sections = (kind: Declaration['kind']): readonly string[] =>
    all
      .filter((one) => one.kind === kind)
      .toSorted((a, b) =>
        `${a.key} ${a.file} ${a.about}`.localeCompare(`${b.key} ${b.file} ${b.about}`, 'en'),
      )
      .flatMap(sectionOf);
  return page('Reports and notes', [
    'Every field may be absent. A field of the wrong type reads as absent, and loses only itself.',
    '## Reports',
    'An agent publishes one object for each service, below `services` on `/peer`. It is made of the reports that apply to the service.\n' +
      "A decision about a server's present state ignores a report that is older than [the lease and its margins](../internals/protocol.md#timing).",
    ...sections('report'),
    '## Notes',
    'An agent keeps these for its later passes, below `notes` in `/var/lib/hostkeel/state.json`. An empty note has been cleared.',
    ...sections('note'),
  ]);
};
