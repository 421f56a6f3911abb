/**
 * The `Packages` adapter for dnf and rpm. Queries run as child processes; changes run in transient units, outside the
 * agent's sandbox.
 */
import { batches } from '../../lib/batches.ts';
import type { CallContext } from '../../model/call.ts';
import { OperatorError } from '../../model/errors.ts';
import { complaint, succeeded } from '../processes/failed.ts';
import type { Processes, RunResult } from '../processes/port.ts';
import { parseVerify } from './dpkg.ts';
import type { Packages } from './port.ts';

const format = '%{NAME}\\t%{VERSION}-%{RELEASE}\\t%{SHA256HEADER}\\n';

/** Packages per query, because a child's output is cut off after 4 MiB. */
const portion = 20;

/** Lines with another number of columns report that a package is not installed. */
const rowsOf = ({ stdout }: RunResult): readonly (readonly string[])[] =>
  stdout
    .split('\n')
    .map((line) => line.split('\t'))
    .filter((row) => row.length === 3);

const dnfError = (what: string, result: RunResult): OperatorError =>
  new OperatorError(
    'failed',
    `cannot ${what}: ${complaint(result)}`,
    'run dnf by hand to see more; the repositories are in /etc/yum.repos.d',
  );

/** With a `root` other than `/`, only queries work. `scratch` is as for apt. */
export const dnfPackages = (
  root: string,
  processes: Processes,
  scratch: readonly string[] = [],
): Packages => {
  const rpm = (argv: readonly string[], ctx: CallContext): Promise<RunResult> =>
    processes.run(['rpm', ...(root === '/' ? [] : [`--root=${root}`]), ...argv], {}, ctx);
  const change = async (what: string, argv: readonly string[], ctx: CallContext): Promise<void> => {
    if (root !== '/')
      throw new OperatorError(
        'unavailable',
        `packages are not installed below ${root}`,
        `install them in the image itself: dnf --installroot=${root} install …`,
      );
    const description = `hostkeel: dnf ${argv.join(' ')}`;
    const options = { description, scratch, unconfined: true } as const;
    const result = await processes.runTransient(['dnf', '-q', '-y', ...argv], options, ctx);
    if (!succeeded(result)) throw dnfError(what, result);
  };
  return {
    installed: async (names, ctx) => {
      if (names.length === 0) return new Map();
      const rows = rowsOf(await rpm(['-q', '--qf', format, '--', ...names], ctx));
      return new Map(rows.map(([name = '', version = '']) => [name, version]));
    },
    available: async (names, ctx) => {
      if (names.length === 0 || root !== '/') return [];
      const argv = ['dnf', '-q', 'repoquery', '--qf', '%{name}\\n', ...names];
      const known = new Set((await processes.run(argv, {}, ctx)).stdout.split('\n'));
      return names.filter((name) => known.has(name));
    },
    refresh: (ctx) => change('read the package lists', ['makecache'], ctx),
    // `name=version` is apt's syntax; dnf uses a dash.
    install: (names, ctx, mode) =>
      change(
        `install ${names.join(', ')}`,
        [
          'install',
          ...(mode === 'download' ? ['--downloadonly'] : []),
          ...names.map((n) => n.replace('=', '-')),
        ],
        ctx,
      ),
    inventory: async (ctx) => {
      const result = await rpm(['-qa', '--qf', format], ctx);
      if (!succeeded(result)) throw dnfError('read what is installed', result);
      const rows = rowsOf(result).map(([name = '', version = '', digest = '']) => {
        return [name, { version, digest: digest.slice(0, 16) }] as const;
      });
      return new Map(rows);
    },
    contents: async (ctx) => {
      const paths = new Set<string>();
      const names = (await rpm(['-qa', '--qf', '%{NAME}\\n'], ctx)).stdout.split('\n').filter(Boolean);
      for (const some of batches(names, portion)) {
        const argv = ['-q', '--qf', '[%{FILEMODES:perms}\\t%{FILENAMES}\\n]', '--'];
        const result = await rpm([...argv, ...some], ctx);
        if (!succeeded(result)) throw dnfError('list the files of packages', result);
        for (const [, path = ''] of result.stdout.matchAll(/^-\S+\t(.+)$/gm)) paths.add(path);
      }
      return paths;
    },
    // The exit code is ignored: it counts the packages that differ.
    changes: async (ctx) => parseVerify((await rpm(['-Va', '--nodeps'], ctx)).stdout),
  };
};
