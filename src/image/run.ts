/** `agent image`: runs the engine's phases on an image specification instead of services. Saves only the image's record. */
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Executors } from '../engine/apply/executor.ts';
import { makeExecutors } from '../engine/apply/executors/index.ts';
import { applyPlan } from '../engine/apply/run.ts';
import { inspect } from '../engine/facts/inspect.ts';
import { describeStep } from '../engine/plan/describe.ts';
import { makePlan } from '../engine/plan/make.ts';
import { type Adapters, createAdapters } from '../engine/wiring/adapters.ts';
import { systemPackages } from '../host/packages/index.ts';
import { unstarted } from '../host/packages/unstarted.ts';
import { stateHolder } from '../host/state/holder.ts';
import type { Paths } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import { type ImageFinding, type ImageSpec, specPath } from '../model/image.ts';
import type { ImageTags } from '../model/image-tags.ts';
import { isEmpty, type Outcome, type Plan } from '../model/plan.ts';
import { emptyState } from '../model/state.ts';
import { recordBase } from './base.ts';
import { imageStage } from './desired.ts';
import { limitsPath } from './kernel.ts';
import { loadImage } from './load.ts';
import { readRecord, recordImage, writeRecord } from './record.ts';
import { type Remains, scanForRemains } from './scan.ts';
import { clearTraces, quietShutdown } from './seal.ts';
import { imageTagsOfHost } from './tags.ts';
import { type KernelReader, kernelFindings, planFindings, softwareFindings } from './verify.ts';

const identity = (path: string): Promise<string | undefined> =>
  stat(path).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    () => undefined,
  );

/**
 * Refuses to run in a chroot, where calls to systemd would change the outer machine. `first` is the root directory of PID 1. If that
 * cannot be read (no permission, no /proc), nothing is refused.
 */
export const refuseChroot = async (root: string, first = '/proc/1/root'): Promise<void> => {
  // For a mounted image, the agent does not call systemd.
  if (root !== '/') return;
  const [own, machine] = await Promise.all([identity(root), identity(first)]);
  if (machine === undefined || own === machine) return;
  throw new OperatorError(
    'refused',
    'this is a chroot, without a systemd of its own: the machine around it could be changed',
    'boot it, and call the agent there: systemd-nspawn -b -D ROOT',
  );
};

export interface ImageOptions {
  readonly paths: Paths;
  readonly env: { readonly [name: string]: string | undefined };
  readonly signal: AbortSignal;
  /** Called before each step begins. */
  readonly doing: (words: string) => void;
  /** Called with a bug that ended the run. The error that the run rejects with does not have its stack. */
  readonly onBug: (error: unknown) => void;
}

/** Timeout of one reading, ms. It includes the checksums of every package's files. */
const readTimeoutMs = 600_000;
/** Packages take one pass, and what their files require takes more. Beyond this limit, the passes oscillate. */
const maxPasses = 5;

const notHere = (): never => {
  throw new OperatorError('bug', 'an image has no cloud and no role store', 'report this as a bug');
};

/** Archives are refused under another root: tar is the build machine's own, and would unpack onto that machine. */
const noArchives = (root: string): Pick<Executors, 'archive.unpack'> => ({
  'archive.unpack': async ({ path }) => {
    const remedy = `boot it, and apply the specification there: systemd-nspawn -b -D ${root}`;
    throw new OperatorError('unavailable', `no archive is unpacked to ${path} below ${root}`, remedy);
  },
});

const timings = { startTimeoutMs: 120_000, stopTimeoutMs: 120_000, reloadTimeoutMs: 30_000 };

/** No previous versions are kept: an image that fails is thrown away, and the next one must not carry them. */
const lasting = ({ stages }: Plan): Plan => ({
  stages: stages.map((stage) => ({
    ...stage,
    steps: stage.steps.map((step) => (step.kind === 'file.write' ? { ...step, lasting: true } : step)),
  })),
});

/**
 * Reads a kernel setting only if it belongs to the image. A container shares its host's kernel, so it has only its own
 * limits. Those apply to services; a login session has others, and is recognized by its lack of INVOCATION_ID.
 */
const kernelOf =
  ({ files }: Adapters, env: ImageOptions['env']): KernelReader =>
  async (path) => {
    const isOwn =
      path === limitsPath
        ? env['INVOCATION_ID'] !== undefined
        : !(await files.exists('/run/systemd/container'));
    return isOwn ? readFile(path, 'utf8').catch(() => undefined) : undefined;
  };

const open = ({ paths, env, signal, doing, onBug }: ImageOptions, spec: ImageSpec) => {
  const adapters = createAdapters(paths, env);
  const { files, processes, clock } = adapters;
  const scratch = spec.data.map(({ path }) => path);
  const packages = unstarted(systemPackages(paths.root, processes, scratch), files);
  const ports = { ...adapters, packages };
  const state = stateHolder({ load: async () => emptyState, save: async () => {} }, emptyState);
  const cloud = { tag: notHere, release: notHere, prolong: notHere };
  const fence = { close: notHere, awaitsReplicas: notHere };
  const executors = {
    ...makeExecutors({
      ...ports,
      cloud,
      store: notHere,
      fence,
      kill: notHere,
      closeSessions: notHere,
      times: timings,
      secrets: () => [],
    }),
    ...(paths.root === '/' ? {} : noArchives(paths.root)),
  };
  const ctx = { signal, deadlineMs: readTimeoutMs };
  const remains = async (): Promise<Remains> => scanForRemains(files, spec, await packages.contents(ctx));
  const plan = async (running: boolean): Promise<Plan> => {
    const desired = [imageStage(spec, running)];
    const current = await inspect(desired, { ...ports, online: false }, ctx);
    return makePlan({ desired, current, state: emptyState, at: clock.now() });
  };
  const apply = (wanted: Plan): Promise<Outcome> =>
    applyPlan(lasting(wanted), executors, {
      state,
      clock,
      signal,
      random: Math.random,
      onStep: (event) => event.phase === 'begun' && doing(describeStep(event.step)),
      onBug,
    });
  return { ports, ctx, plan, apply, remains };
};

/** Makes the machine match the specification, and records that. Returns the number of steps. */
export const applyImage = async (file: string, options: ImageOptions): Promise<number> => {
  await refuseChroot(options.paths.root);
  const spec = await loadImage(file);
  const { ports, ctx, plan, apply } = open(options, spec);
  for (const path of await recordBase(ports, ctx)) options.doing(`accept ${path} as the base image has it`);
  let steps = 0;
  for (let pass = 0; pass < maxPasses; pass += 1) {
    const next = await plan(false);
    if (isEmpty(next)) {
      await recordImage(ports.files, await readFile(file, 'utf8'), await ports.packages.inventory(ctx));
      return steps;
    }
    const outcome = await apply(next);
    const failed = outcome.stages.find(({ result }) => result !== 'completed');
    if (failed) throw new OperatorError(failed.exit, failed.reason, failed.remedy ?? 'see above');
    steps += outcome.stages.reduce((sum, { done }) => sum + done.length, 0);
  }
  const left = planFindings(await plan(false)).map(({ subject, found }) => `${subject}: ${found}`);
  throw new OperatorError(
    'failed',
    `the image does not converge: ${left.join('; ')}`,
    'check whether two keys of the specification contradict each other',
  );
};

const recorded = async ({ paths, env }: ImageOptions): Promise<ImageSpec> => {
  const path = join(paths.root, specPath);
  if (await createAdapters(paths, env).files.exists(specPath)) return loadImage(path);
  throw new OperatorError(
    'usage',
    `${path} does not exist: this image was not built by agent image apply`,
    'name a specification: agent image verify FILE',
  );
};

/** `release`: this agent's version. */
export const observeTags = async (
  release: string,
  { paths, env, signal }: ImageOptions,
): Promise<ImageTags> => {
  if (paths.root !== '/')
    throw new OperatorError(
      'unavailable',
      `the tags are asked of the image's own programs, which do not run below ${paths.root}`,
      `call the agent in it: systemd-nspawn -D ${paths.root} agent image tags`,
    );
  return imageTagsOfHost(createAdapters(paths, env), release, { signal, deadlineMs: 60_000 });
};

export interface Examined {
  readonly image: string;
  /** The image is running as a host, so what its services and users do there is not checked. */
  readonly running: boolean;
  readonly findings: readonly ImageFinding[];
}

/** `file` undefined: the specification that the image carries. */
export const verifyImage = async (file: string | undefined, options: ImageOptions): Promise<Examined> => {
  const spec = file === undefined ? await recorded(options) : await loadImage(file);
  const running = file === undefined && options.paths.root === '/';
  return examine(spec, running, options);
};

const examine = async (spec: ImageSpec, running: boolean, options: ImageOptions): Promise<Examined> => {
  const { ports, ctx, plan, remains } = open(options, spec);
  const record = await readRecord(ports.files);
  const rest = running
    ? await kernelFindings(spec, kernelOf(ports, options.env))
    : remainsOf(await remains(), record?.sealed === true && options.paths.root !== '/');
  const findings = [
    ...planFindings(await plan(running)),
    ...(await softwareFindings(ports, { spec, record, running }, ctx)),
    ...rest,
  ];
  return { image: spec.image, running, findings };
};

/** A sealed image that was never booted must have nothing left that sealing removes. */
const remainsOf = ({ clear, refuse }: Remains, sealed: boolean): readonly ImageFinding[] => {
  const left = sealed ? clear.map((subject) => ({ subject, found: 'it was created after the seal' })) : [];
  return [...refuse, ...left];
};

export interface Sealed extends Examined {
  readonly removed: readonly string[];
}

/** Removes nothing if the verification has any finding. */
export const sealImage = async (options: ImageOptions): Promise<Sealed> => {
  await refuseChroot(options.paths.root);
  const spec = await recorded(options);
  const examined = await examine(spec, false, options);
  if (examined.findings.length > 0) return { ...examined, removed: [] };
  const { ports, ctx, remains } = open(options, spec);
  const { files } = ports;
  if (options.paths.root === '/') await quietShutdown(ports, ctx);
  const removed = await clearTraces(files, (await remains()).clear, remains);
  const record = await readRecord(files);
  if (record !== undefined) await writeRecord(files, { ...record, sealed: true });
  return { ...examined, removed };
};
