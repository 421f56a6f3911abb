/**
 * The `Packages` adapter for apt and dpkg. Queries run as child processes; changes run in transient units, outside the
 * agent's sandbox.
 */
import type { CallContext } from '../../model/call.ts';
import { OperatorError } from '../../model/errors.ts';
import { complaint, succeeded } from '../processes/failed.ts';
import type { Processes, RunResult } from '../processes/port.ts';
import { aptError, interrupted } from './apt-errors.ts';
import { changesBy, contentsBy, inventoryBy } from './dpkg.ts';
import type { Packages } from './port.ts';

/** Prevents prompts and pagers. */
const quiet = { DEBIAN_FRONTEND: 'noninteractive', APT_LISTCHANGES_FRONTEND: 'none', NEEDRESTART_MODE: 'l' };
/** Seconds that apt waits for the lock before it fails. */
const LOCK_WAIT = 30;

const apt = (...args: readonly string[]): readonly string[] => [
  'apt-get',
  '-q',
  '-y',
  '-o',
  `DPkg::Lock::Timeout=${LOCK_WAIT}`,
  // Keeps a configuration file that the agent wrote before the package was installed.
  '-o',
  'Dpkg::Options::=--force-confdef',
  '-o',
  'Dpkg::Options::=--force-confold',
  ...args,
];

/** Parses `ii  name version`. A package counts if it is unpacked and configured, in any desired state (`hi`: on hold). */
export const parseInstalled = (text: string): ReadonlyMap<string, string> => {
  const lines = text.split('\n').map((line) => line.split('\t'));
  return new Map(
    lines.flatMap(([status = '', name = '', version = '']) =>
      /^.i(?!R)/.test(status) ? [[name, version] as const] : [],
    ),
  );
};

/** The names that have an installation candidate. apt-cache prints nothing for unknown names. */
export const parsePolicy = (text: string): readonly string[] =>
  text.split(/^(?=\S)/m).flatMap((block) => {
    const name = /^(\S+):$/m.exec(block)?.[1];
    const candidate = /^\s+Candidate: (\S+)/m.exec(block)?.[1];
    return name === undefined || candidate === undefined || candidate === '(none)' ? [] : [name];
  });

const installedBy =
  (root: string, processes: Processes): Packages['installed'] =>
  async (names, ctx) => {
    if (names.length === 0) return new Map();
    // `binary:Package` would say `openjdk-17-jre-headless:amd64`.
    const format = '--showformat=${db:Status-Abbrev}\\t${Package}\\t${Version}\\n';
    const admin = root === '/' ? [] : [`--admindir=${root}/var/lib/dpkg`];
    const result = await processes.run(['dpkg-query', ...admin, '-W', format, '--', ...names], {}, ctx);
    // Exit code 1: some names are unknown, and the others are listed.
    if (result.code === 0 || result.code === 1) return parseInstalled(result.stdout);
    throw new OperatorError(
      'failed',
      `cannot read which packages are installed: ${complaint(result)}`,
      'look at /var/lib/dpkg (dpkg --audit)',
    );
  };

const refused = (root: string): OperatorError =>
  new OperatorError(
    'unavailable',
    `packages are not installed below ${root}`,
    `install them in the image itself: chroot ${root} apt-get install …`,
  );

/** Repairs an interrupted installation, as after a power loss, and retries, so that no person is needed. */
const healed = async (
  change: (argv: readonly string[], ctx: CallContext) => Promise<RunResult>,
  argv: readonly string[],
  ctx: CallContext,
): Promise<RunResult> => {
  const first = await change(argv, ctx);
  if (succeeded(first) || !interrupted(first)) return first;
  await change(['dpkg', '--force-confdef', '--force-confold', '--configure', '-a'], ctx);
  return change(argv, ctx);
};

/**
 * With a `root` other than `/`, only queries work. `scratch` lists directories that appear empty to packages during
 * installation. What packages write there is discarded.
 */
export const aptPackages = (
  root: string,
  processes: Processes,
  scratch: readonly string[] = [],
): Packages => {
  const change = async (argv: readonly string[], ctx: CallContext): Promise<RunResult> => {
    if (root !== '/') throw refused(root);
    const description = `hostkeel: ${argv.filter((word) => !/^(-|Dpkg::|DPkg::)/.test(word)).join(' ')}`;
    return processes.runTransient(argv, { description, env: quiet, scratch, unconfined: true }, ctx);
  };
  return {
    installed: installedBy(root, processes),
    inventory: inventoryBy(root, processes),
    changes: changesBy(root, processes),
    contents: contentsBy(root),
    async available(names, ctx) {
      if (names.length === 0 || root !== '/') return [];
      const result = await processes.run(['apt-cache', 'policy', '--', ...names], {}, ctx);
      const known = new Set(parsePolicy(result.stdout));
      return names.filter((name) => known.has(name));
    },
    async refresh(ctx) {
      const result = await healed(change, apt('-o', 'APT::Update::Error-Mode=any', 'update'), ctx);
      if (!succeeded(result)) throw aptError('read the package lists', result);
    },
    async install(names, ctx, mode) {
      const options = [
        ...(mode ? ['--allow-downgrades', '--fix-broken'] : []),
        ...(mode === 'download' ? ['--download-only'] : []),
      ];
      const result = await healed(
        change,
        apt('install', '--no-install-recommends', ...options, '--', ...names),
        ctx,
      );
      if (!succeeded(result)) throw aptError(`install ${names.join(', ')}`, result);
    },
  };
};
