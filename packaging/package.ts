/**
 * `npm run package`: a .deb and a .rpm for each processor, in packages/, and beside each its bill of materials, from which
 * images get their tags. `--arch x64 --format deb` makes one of them, `--format tgz` the tarball for npm, and `--out DIR` puts
 * them elsewhere. `--uncompressed` is for tests, which install the .deb many times. `--sign KEY` signs the list of checksums
 * with that key of gpg.
 */
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { exitWith, formats, makeArtifacts, processors } from './artifacts.ts';
import { writeChecksums } from './checksums.ts';
import { top } from './programs.ts';

const { values } = parseArgs({
  options: {
    arch: { type: 'string', multiple: true },
    format: { type: 'string', multiple: true, default: ['deb', 'rpm'] },
    out: { type: 'string', default: join(top, 'packages') },
    sign: { type: 'string' },
    uncompressed: { type: 'boolean', default: false },
  },
});

const chosen = <Name extends string>(option: 'arch' | 'format', known: readonly Name[]): readonly Name[] =>
  (values[option] ?? known).map((given) => {
    const name = known.find((one) => one === given);
    if (name !== undefined) return name;
    console.error(`--${option} ${given}: choose from ${known.join(', ')}`);
    return process.exit(64);
  });

const out = resolve(values.out);
const wanted = { processors: chosen('arch', processors), formats: chosen('format', formats) };
// Without a network, a plain `npm run package` still gives the packages for this machine.
const optional = values.arch === undefined ? processors.filter((name) => name !== process.arch) : [];
const files = await makeArtifacts({ ...wanted, optional, out, uncompressed: values.uncompressed }).catch(
  exitWith,
);
writeChecksums(out, files, values.sign);
