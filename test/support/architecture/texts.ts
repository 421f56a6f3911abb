/** The string literals of src/, without comments: all that a message can be made of. */
import { transform } from 'esbuild';
import { parseAst } from 'vitest/node';
import { sources, textOf } from './graph.ts';

export interface Text {
  readonly file: string;
  readonly text: string;
}

/** Stands for what a template computes. */
export const computed = '…';

interface Node {
  readonly type?: string;
  readonly value?: unknown;
  readonly quasis?: readonly { readonly value: { readonly cooked: string } }[];
}

const collect = (node: Node, found: string[]): string[] => {
  if (node.type === 'Literal' && typeof node.value === 'string') found.push(node.value);
  if (node.quasis !== undefined) found.push(node.quasis.map(({ value }) => value.cooked).join(computed));
  for (const child of Object.values(node))
    if (typeof child === 'object' && child !== null) collect(child, found);
  return found;
};

/** Of the files in which `wanted` stands anywhere: parsing all takes seconds. */
export const readTexts = async (wanted: RegExp): Promise<readonly Text[]> => {
  const files = sources().filter((file) => wanted.test(textOf(file)));
  const each = files.map(async (file) => {
    const { code } = await transform(textOf(file), { loader: file.endsWith('x') ? 'tsx' : 'ts' });
    return collect(parseAst(code), []).map((text) => ({ file, text }));
  });
  return (await Promise.all(each)).flat();
};
