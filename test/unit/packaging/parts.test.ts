/** What the package says of the works of others that are in it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { licences, partOf, purl } from '../../../packaging/licences.ts';
import { bundledPackages } from '../../../packaging/programs.ts';
import { type Bill, sbom } from '../../../packaging/sbom.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-parts-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const library = (name: string, license: string, text?: string): string => {
  const path = join(folder, name);
  mkdirSync(path);
  writeFileSync(join(path, 'package.json'), JSON.stringify({ name, version: '1.0.0', license }));
  if (text !== undefined) writeFileSync(join(path, 'License'), text);
  return path;
};

describe('the terms of what is bundled', () => {
  it('are the text that came with it, however the file is spelled', () => {
    expect(partOf(library('one', 'MIT', 'do as you like'))).toEqual({
      name: 'one',
      version: '1.0.0',
      licence: 'MIT',
      text: 'do as you like',
    });
  });

  it('are the Apache License where a package names it without its text', () => {
    expect(partOf(library('two', 'Apache-2.0')).text).toContain('Apache License');
  });

  it('refuse a package whose terms nobody can read', () => {
    expect(() => partOf(library('three', 'MIT'))).toThrow('has no licence text (MIT). Remedy: replace');
  });

  it('tell equal texts once, with all to whom they apply', () => {
    const parts = [
      partOf(library('a', 'MIT', 'same  text\n')),
      partOf(library('b', 'MIT', 'same text')),
      partOf(library('c', 'ISC', 'another')),
    ];
    const told = licences(parts);
    expect(told.match(/same/g)).toHaveLength(1);
    expect(told).toContain('a 1.0.0 (MIT)\nb 1.0.0 (MIT)\n');
    expect(told).toContain('c 1.0.0 (ISC)\n');
  });
});

describe('what is bundled', () => {
  it('are the packages of which something is left in an output', () => {
    const inputs = {
      'src/cli.ts': { bytesInOutput: 5 },
      'node_modules/yaml/a.js': { bytesInOutput: 9 },
      'node_modules/yaml/b.js': { bytesInOutput: 9 },
      'node_modules/@aws-sdk/core/x.js': { bytesInOutput: 1 },
      'node_modules/@aws-sdk/core/node_modules/inner/x.js': { bytesInOutput: 1 },
      'node_modules/dropped/x.js': { bytesInOutput: 0 },
    };
    const output = { bytes: 1, imports: [], exports: [], inputs };
    expect(bundledPackages([{ inputs: {}, outputs: { 'dist/agent.mjs': output } }])).toEqual([
      'node_modules/@aws-sdk/core',
      'node_modules/@aws-sdk/core/node_modules/inner',
      'node_modules/yaml',
    ]);
  });
});

describe('the bill of materials', () => {
  const part = { name: '@scope/lib', version: '2.0.0', licence: 'MIT', text: '' };
  const bill: Bill = {
    version: '1.2.3',
    commit: 'abc',
    epoch: 1_700_000_000,
    parts: [part],
    node: { ...part, name: 'node', version: '26.0.0' },
    nodeSha256: 'ff',
    within: { node: '26.0.0', openssl: '3.5.0', modules: '147' },
  };

  it('names each part as a scanner finds it, and what Node carries', () => {
    expect(purl(part)).toBe('pkg:npm/%40scope/lib@2.0.0');
    expect(JSON.parse(sbom(bill))).toMatchObject({
      bomFormat: 'CycloneDX',
      specVersion: '1.6',
      metadata: { timestamp: '2023-11-14T22:13:20.000Z', component: { name: 'hostkeel', version: '1.2.3' } },
      components: [
        { name: '@scope/lib', purl: 'pkg:npm/%40scope/lib@2.0.0', licenses: [{ license: { id: 'MIT' } }] },
        {
          purl: 'pkg:generic/node@26.0.0',
          cpe: 'cpe:2.3:a:nodejs:node.js:26.0.0:*:*:*:*:*:*:*',
          hashes: [{ alg: 'SHA-256', content: 'ff' }],
          components: [{ name: 'openssl', version: '3.5.0' }],
        },
        { purl: 'pkg:generic/openssl@3.5.0', cpe: 'cpe:2.3:a:openssl:openssl:3.5.0:*:*:*:*:*:*:*' },
      ],
    });
  });

  it('has a number of its own for each content, and the same for the same', () => {
    const number = (one: Bill): string => (JSON.parse(sbom(one)) as { serialNumber: string }).serialNumber;
    expect(number(bill)).toMatch(/^urn:uuid:[0-9a-f]{8}-[0-9a-f]{4}-5[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/);
    expect(number({ ...bill })).toBe(number(bill));
    expect(number({ ...bill, commit: 'def' })).not.toBe(number(bill));
  });
});
