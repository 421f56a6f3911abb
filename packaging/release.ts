/**
 * `npm run release`: all files of a release, in packages/release or `--out DIR`. It takes only a checkout without changes, so
 * anybody with the same Node can make the same bytes from its commit. `--sign KEY` signs the list of checksums with that key of gpg.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { exitWith, formats, makeArtifacts, processors } from './artifacts.ts';
import { writeChecksums } from './checksums.ts';
import { commit, top, version } from './programs.ts';

const { values } = parseArgs({
  options: { out: { type: 'string', default: join(top, 'packages/release') }, sign: { type: 'string' } },
});

const changes = execFileSync('git', ['-C', top, 'status', '--porcelain'], { encoding: 'utf8' });
if (changes !== '') {
  console.error(`A release is made of a commit, and the checkout differs from it:\n${changes}`);
  console.error('Commit the changes, or put them aside: git stash --include-untracked');
  process.exit(4);
}

const out = resolve(values.out);
const files = await makeArtifacts({ processors, formats, out }).catch(exitWith);
writeChecksums(out, files, values.sign);
console.log(
  `${join(out, 'SHA256SUMS')} lists the ${files.length} files of hostkeel ${version}, commit ${commit()}`,
);
const own = new Set([...files.map((file) => basename(file)), 'SHA256SUMS', 'SHA256SUMS.asc']);
const others = readdirSync(out).filter((name) => !own.has(name));
if (others.length > 0)
  console.error(`warning: these files in ${out} do not belong to it: ${others.join(', ')}`);
