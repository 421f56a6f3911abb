/** Executors for packages, archives, users and commands. All run in transient units, outside the agent's sandbox. */
import type { Files } from '../../../host/files/port.ts';
import type { Downloads } from '../../../host/http/port.ts';
import type { Packages } from '../../../host/packages/port.ts';
import type { Processes, RunResult } from '../../../host/processes/port.ts';
import type { Users } from '../../../host/users/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { Slots } from '../../../lib/slots.ts';
import { isVersion } from '../../../lib/version.ts';
import { OperatorError } from '../../../model/errors.ts';
import { archiveMarker, type ExactPackage } from '../../../model/image.ts';
import { unitNameOf } from '../../../model/program.ts';
import { Secret, withoutSecrets } from '../../../model/secret.ts';
import { type Executor, type Executors, type StepContext, within } from '../executor.ts';

/** ms. Downloads and maintainer scripts of a database server over a slow mirror. */
const INSTALL_MS = 600_000;
/** ms. */
const QUICK_MS = 30_000;
/** Maximum characters kept of a command's output. */
const MAX_OUTPUT_TAIL = 400;

interface Sources {
  readonly packages: Packages;
  readonly files: Files;
  readonly download: Downloads;
}

/** Downloads a file and passes it to `use`. Removes it afterwards, even after a failure. */
const withDownload = async (
  { files, download }: Sources,
  {
    url,
    sha256,
    suffix,
    folder = '/var/tmp',
  }: { readonly url: string; readonly sha256: string; readonly suffix: string; readonly folder?: string },
  context: StepContext,
  use: (path: string) => Promise<void>,
): Promise<void> => {
  const to = `${folder}/hostkeel-${sha256.slice(0, 16)}${suffix}`;
  await download({ url, sha256, to }, within(context, INSTALL_MS));
  try {
    await use(to);
  } finally {
    await files.remove(to);
  }
};

/** Refreshes the package lists first: on a fresh machine they are empty or old, and lack the pinned version. */
const installExactly = async (
  sources: Sources,
  name: string,
  { version, url, sha256 }: ExactPackage,
  context: StepContext,
): Promise<boolean> => {
  const { packages } = sources;
  const installed = (await packages.installed([name], within(context, QUICK_MS))).get(name);
  if (installed !== undefined && isVersion(version, installed)) return false;
  await packages.refresh(within(context, INSTALL_MS));
  const install = (what: string): Promise<void> => packages.install([what], within(context, INSTALL_MS));
  if (url === undefined || sha256 === undefined) await install(`${name}=${version}`);
  else
    await withDownload(
      sources,
      { url, sha256, suffix: url.endsWith('.rpm') ? '.rpm' : '.deb' },
      context,
      install,
    );
  return true;
};

/** Installs a package in the installed server's version. A newer one would bring a newer server along as a dependency. */
const installBeside = async (
  packages: Packages,
  name: string,
  beside: readonly string[],
  context: StepContext,
): Promise<void> => {
  const [there] = await packages.installed(beside, within(context, QUICK_MS));
  if (there === undefined) return packages.install([name], within(context, INSTALL_MS));
  const [server, version] = there;
  try {
    await packages.install([`${name}=${version}`], within(context, INSTALL_MS));
  } catch (error) {
    throw new OperatorError(
      'unavailable',
      `${name} ${version} cannot be installed, and another version would replace ${server}: ${messageOf(error)}`,
      `install ${name} together with the next upgrade of ${server}, or bake it into the image`,
      { cause: error },
    );
  }
};

/** Refreshes the package lists only if they have none of the names, as on a fresh host. */
const installing =
  (sources: Sources): Executor<'package.install'> =>
  async ({ anyOf, exact, beside = [], source }, context) => {
    const { packages } = sources;
    const [only = ''] = anyOf;
    if (exact !== undefined) return { changed: await installExactly(sources, only, exact, context) };
    const installed = await packages.installed(anyOf, within(context, QUICK_MS));
    if (installed.size > 0) return { changed: false };
    let [name] = await packages.available(anyOf, within(context, QUICK_MS));
    if (name === undefined) {
      await packages.refresh(within(context, INSTALL_MS));
      [name] = await packages.available(anyOf, within(context, QUICK_MS));
    }
    if (name === undefined) {
      throw new OperatorError(
        'unavailable',
        `no repository of this host has the package ${anyOf.join(' or ')}`,
        `add the repository that has it${source === undefined ? '' : ` (${source})`}, or bake the package into the image`,
      );
    }
    await installBeside(packages, name, beside, context);
    return { changed: true };
  };

/** Serializes installations. A package manager serves one caller at a time, and apt does not wait for the lock on its lists. */
const oneAtATime = (install: Executor<'package.install'>): Executor<'package.install'> => {
  const turns = new Slots(1);
  return (step, context) =>
    turns.run(() => {
      context.signal.throwIfAborted();
      return install(step, context);
    });
};

const outputTail = ({ stdout, stderr }: RunResult, secrets: readonly Secret[] = []): string => {
  const end = (stderr.trim() === '' ? stdout : stderr).trim().slice(-20 * MAX_OUTPUT_TAIL);
  const text = withoutSecrets(end, secrets).replaceAll(/\s*\n\s*/g, '; ');
  return text.length > MAX_OUTPUT_TAIL ? `…${text.slice(-MAX_OUTPUT_TAIL)}` : text;
};

const running =
  (processes: Processes): Executor<'command.run'> =>
  async (step, context) => {
    const { argv, shown, task, user, env, environment, input, directory, timeoutMs, because, remedy } = step;
    const description = `hostkeel: ${because}`.slice(0, 120);
    const options = {
      description,
      ...(user === undefined ? {} : { user }),
      ...(env === undefined ? {} : { env }),
      ...(environment === undefined ? {} : { environment }),
      ...(input === undefined ? {} : { input }),
      ...(directory === undefined ? {} : { directory }),
      ...(step.expandsVariables && { expandsVariables: step.expandsVariables }),
      ...(step.deniesMetadata && { deniesMetadata: step.deniesMetadata }),
      ...(shown === undefined ? {} : { speaksAs: unitNameOf(context.stage) }),
    };
    const result = await processes.runTransient(argv, options, within(context, timeoutMs));
    const secrets = Object.values(environment ?? {}).flatMap((text) =>
      text.filter((part) => part instanceof Secret),
    );
    if (result.code === 0 && !result.timedOut) return { changed: true, output: outputTail(result, secrets) };
    const end = result.timedOut
      ? `timed out after ${timeoutMs} ms`
      : `exit code ${result.code ?? result.signal}`;
    // Operators' own programs may report their error on stdout, and only a warning on stderr.
    const hasBoth = shown !== undefined && result.stdout.trim() !== '' && result.stderr.trim() !== '';
    const stdout = hasBoth ? ` (stdout: ${outputTail({ ...result, stderr: '' }, secrets)})` : '';
    const [stderr = '', own] =
      remedy === undefined ? [result.stderr] : result.stderr.split(/\nremedy: (.*)\n?$/);
    const parts = [
      task && `task ${task}`,
      shown ?? argv.join(' '),
      end,
      outputTail({ ...result, stderr }, secrets),
    ];
    throw new OperatorError(
      result.timedOut ? 'tempfail' : 'failed',
      `${parts.filter(Boolean).join(': ')}${stdout}`,
      own === undefined ? (remedy ?? 'run it by hand to see more') : withoutSecrets(own, secrets),
    );
  };

/** Writes the marker once all files are on disk, so that the archive is unpacked again after a kill or a power loss. */
const unpacking =
  (sources: Sources, processes: Processes): Executor<'archive.unpack'> =>
  async ({ url, sha256, path }, context) => {
    const { files } = sources;
    const root = { owner: 'root', group: 'root' };
    await files.ensureDirectory({ path, mode: 0o755, ...root });
    const run = async (argv: readonly string[], remedy: string): Promise<void> => {
      const options = { description: `hostkeel: unpack ${path}`, writes: path };
      const result = await processes.runTransient(argv, options, within(context, INSTALL_MS));
      if (result.code !== 0)
        throw new OperatorError('failed', `cannot unpack ${url}: ${outputTail(result)}`, remedy);
    };
    const extract = ['tar', '--extract', '--strip-components=1', '--no-same-owner', `--directory=${path}`];
    // The daemon's /var/tmp is its own, and tar runs outside of its sandbox.
    await withDownload(sources, { url, sha256, suffix: '.tar', folder: path }, context, (tar) =>
      run([...extract, `--file=${tar}`], 'check that it is a tar file'),
    );
    await run(['sync', '--file-system', path], `check the disk of ${path}`);
    await files.write({ path: archiveMarker(path), mode: 0o644, ...root, content: [`${sha256}\n`] });
    return { changed: true };
  };

export interface SoftwarePorts extends Sources {
  readonly users: Users;
  readonly processes: Processes;
}

export const softwareExecutors = (
  ports: SoftwarePorts,
): Pick<Executors, 'package.install' | 'archive.unpack' | 'user.create' | 'command.run'> => ({
  'package.install': oneAtATime(installing(ports)),
  'archive.unpack': unpacking(ports, ports.processes),
  'user.create': async ({ name, home }, context) => {
    await ports.users.create({ name, home }, within(context, QUICK_MS));
    return { changed: true };
  },
  'command.run': running(ports.processes),
});
