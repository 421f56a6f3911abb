/** Whose work is in the package, and under which terms. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { top } from './programs.ts';

export interface Part {
  readonly name: string;
  readonly version: string;
  /** As SPDX names it. */
  readonly licence: string;
  readonly text: string;
}

/** Some packages name the Apache License and do not carry it; ours is the same. */
const apache = (): string => readFileSync(join(top, 'LICENSE'), 'utf8');

const textOf = (folder: string, licence: string): string => {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (file !== undefined) return readFileSync(join(folder, file), 'utf8');
  if (licence === 'Apache-2.0') return apache();
  const readme = readdirSync(folder).find((name) => /^readme/i.test(name));
  const section = readme && readFileSync(join(folder, readme), 'utf8').split(/^#+ *licen[cs]e *$/im)[1];
  if (section?.includes('Permission is hereby granted')) return `${section.trim()}\n`;
  throw new Error(`${folder} has no licence text (${licence}). Remedy: replace the package.`);
};

/** A package as npm installed it. */
export const partOf = (folder: string): Part => {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    readonly name: string;
    readonly version: string;
    readonly license: string;
  };
  const { name, version, license: licence } = manifest;
  return { name, version, licence, text: textOf(folder, licence) };
};

const line = '-'.repeat(80);

/** One file with every text, each once. */
export const licences = (parts: readonly Part[]): string => {
  const texts = new Map<string, readonly Part[]>();
  for (const part of parts) {
    const key = part.text.replaceAll(/\s+/g, ' ').trim();
    texts.set(key, [...(texts.get(key) ?? []), part]);
  }
  const sections = [...texts.values()].map((same) => {
    const names = same.map(({ name, version, licence }) => `${name} ${version} (${licence})`);
    return `${line}\n${names.join('\n')}\n${line}\n\n${same[0]?.text.trim()}\n`;
  });
  return [
    'The programs of hostkeel contain the following works, each with the terms under which it is distributed.',
    '',
    ...sections,
  ].join('\n');
};

/** `@scope/name` is two parts of an address. */
export const purl = ({ name, version }: Pick<Part, 'name' | 'version'>): string =>
  `pkg:npm/${name.replace('@', '%40')}@${version}`;
