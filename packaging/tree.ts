/** The files of the package, laid out below a root: the same for every format but for two places. */

import {
  chmodSync,
  copyFileSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { allCommands } from '../src/cli/commands/completion.ts';
import { table } from '../src/cli/commands/table.ts';
import { bashCompletion, fishCompletion, zshCompletion } from '../src/cli/completion.ts';
import { configJsonSchema } from '../src/config/json-schema.ts';
import { docsFolder } from '../src/model/remedies.ts';
import { profiles } from '../src/services/index.ts';
import { licences } from './licences.ts';
import { manPage } from './man.ts';
import { top, version } from './programs.ts';
import { type Bill, sbom } from './sbom.ts';

export interface Places {
  readonly units: string;
  readonly zsh: string;
}

export interface Contents {
  /** The folder that `buildPrograms` filled. */
  readonly programs: string;
  /** The path of `node`. */
  readonly node: string;
  readonly bill: Bill;
}

/** Without a time of its own. */
export const packed = (text: string | Buffer): Buffer => gzipSync(text, { level: 9 });

export const put = (root: string, path: string, content: string | Buffer): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content, { mode: 0o644 });
};

const copy = (root: string, path: string, from: string, mode = 0o644): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  copyFileSync(from, join(root, path));
  chmodSync(join(root, path), mode);
};

const copyAll = (root: string, folder: string, from: string): void => {
  for (const entry of readdirSync(from, { withFileTypes: true }))
    (entry.isDirectory() ? copyAll : copy)(root, join(folder, entry.name), join(from, entry.name));
};

/** The package must not depend on the build's time or umask. */
export const settle = (path: string, epoch: number): void => {
  const found = lstatSync(path);
  if (found.isDirectory()) for (const name of readdirSync(path)) settle(join(path, name), epoch);
  if (!found.isSymbolicLink()) chmodSync(path, found.mode & 0o100 ? 0o755 : 0o644);
  lutimesSync(path, epoch, epoch);
};

const generated = async (root: string, places: Places, bill: Bill): Promise<void> => {
  const commands = await allCommands(table);
  const date = new Date(bill.epoch * 1000).toISOString().slice(0, 10);
  put(root, 'usr/share/bash-completion/completions/agent', bashCompletion(commands));
  put(root, `${places.zsh}/_agent`, zshCompletion(commands));
  put(root, 'usr/share/fish/vendor_completions.d/agent.fish', fishCompletion(commands));
  put(root, 'usr/share/man/man1/agent.1.gz', packed(manPage(commands, version, date)));
  const schema = JSON.stringify(configJsonSchema(profiles), null, 2);
  put(root, 'usr/share/hostkeel/agent.schema.json', `${schema}\n`);
  put(root, 'usr/share/hostkeel/sbom.cdx.json', sbom(bill));
  put(root, 'usr/share/hostkeel/licences.txt', licences([...bill.parts, bill.node]));
};

/** Everything but what only one format has. */
export const layOut = async (root: string, places: Places, contents: Contents): Promise<void> => {
  const own = join(top, 'packaging/files');
  copyAll(root, 'usr/lib/hostkeel', contents.programs);
  chmodSync(join(root, 'usr/lib/hostkeel/agent'), 0o755);
  copy(root, 'usr/lib/hostkeel/node', contents.node, 0o755);
  mkdirSync(join(root, 'usr/bin'), { recursive: true });
  symlinkSync('../lib/hostkeel/agent', join(root, 'usr/bin/agent'));
  copyAll(root, places.units, join(top, 'systemd'));
  copy(root, 'usr/lib/sysusers.d/hostkeel.conf', join(own, 'sysusers.conf'));
  copy(root, 'usr/lib/tmpfiles.d/hostkeel.conf', join(own, 'tmpfiles.conf'));
  copy(root, 'etc/hostkeel/agent.yaml.example', join(own, 'agent.yaml.example'));
  mkdirSync(join(root, 'etc/hostkeel/conf.d'), { recursive: true });
  copyAll(root, docsFolder, join(top, 'docs'));
  copyAll(root, 'usr/share/hostkeel/examples', join(top, 'examples'));
  copyAll(root, 'usr/share/hostkeel/monitoring', join(top, 'packaging/monitoring'));
  put(root, 'usr/share/doc/hostkeel/CHANGELOG.md.gz', packed(readFileSync(join(top, 'CHANGELOG.md'))));
  await generated(root, places, contents.bill);
};
