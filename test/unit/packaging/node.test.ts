/** Only Node's official build gets into a package. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { otherProcessor, publishNode } from '../../../lab/package/node-mirror.ts';
import { fetchNode, needOfficial } from '../../../packaging/node.ts';

describe('the Node that runs the build', () => {
  const variables = { node_release_urlbase: 'https://nodejs.org/download/release/', node_shared_zlib: false };

  it('is taken if it is an official build of Node 26', () => {
    expect(() => needOfficial({ version: '26.9.0', variables })).not.toThrow();
  });

  it.each([
    { node_release_urlbase: '' },
    { node_release_urlbase: 'https://unofficial-builds.nodejs.org/download/release/' },
    { node_shared_openssl: true },
    { icu_system: true },
  ])('is refused with %o', (other) => {
    const build = { version: '26.15.1', variables: { ...variables, ...other } };
    expect(() => needOfficial(build)).toThrow('this one is not an official build');
  });

  it.each(['24.11.0', '26.8.2', '27.9.0'])('is refused in version %s', (version) => {
    expect(() => needOfficial({ version, variables })).toThrow(`this one is ${version}`);
  });
});

describe("another processor's Node", () => {
  let room = '';
  let mirror = '';
  let archive = '';
  beforeEach(async () => {
    room = mkdtempSync(join(tmpdir(), 'hostkeel node-'));
    mirror = join(room, 'mirror');
    mkdirSync(join(room, 'tree/bin'), { recursive: true });
    writeFileSync(join(room, 'tree/bin/node'), 'the program');
    archive = await publishNode(mirror, join(room, 'tree'));
  });
  afterEach(() => rmSync(room, { recursive: true, force: true }));

  const fetched = (from = mirror): string =>
    readFileSync(fetchNode(otherProcessor, join(room, 'out'), from), 'utf8');

  it('comes from the archive in a folder, or at a URL', () => {
    expect(fetched()).toBe('the program');
    expect(fetched(`${pathToFileURL(mirror)}/`)).toBe('the program');
  });

  it('is refused if the archive is not the one that is listed', () => {
    appendFileSync(archive, '\0');
    expect(fetched).toThrow(/has the checksum \w{64}, which SHASUMS256.txt does not list/);
  });

  it('is refused without the list', () => {
    rmSync(join(archive, '../SHASUMS256.txt'));
    expect(fetched).toThrow('SHASUMS256.txt is not fetched');
  });

  it('is not fetched by plain HTTP, and the message has no password', () => {
    expect(() => fetched('http://me:secret@127.0.0.1:9')).toThrow(
      /^http:\/\/127\S+ is not fetched: .*Protocol "http"/,
    );
  });
});
