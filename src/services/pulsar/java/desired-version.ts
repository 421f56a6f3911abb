/**
 * Decides which distribution a server's unit names: the wanted one only when it is unpacked, Pulsar allows the step, and the
 * services before it run it on every host. From there on it is a change of settings like any other. Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { isFields } from '../../../lib/json.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Archive } from '../../../model/image.ts';
import type { JsonObject } from '../../../model/json.ts';
import type { Published } from '../../../model/report.ts';
import { hasService } from '../../../model/report.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { refuse } from '../../common/wants.ts';
import { releaseReport } from '../reports.ts';
import { idleWait } from '../waits.ts';

/** The upgrade order, from Pulsar's upgrade guide. */
const order = ['zookeeper', 'bookkeeper', 'broker', 'pulsar-proxy'];

/** A distribution on this host. */
export interface Release {
  readonly libraries: string;
  /** Pulsar's version; undefined if the distribution is not unpacked. */
  readonly version?: string | undefined;
}

export interface Releases {
  readonly wanted: Release;
  /** Absent if that is the image's. */
  readonly archive?: Archive | undefined;
  /** The one that the unit names. Absent before there is a unit. */
  readonly written?: Release | undefined;
  /** The release that the process was started with. Read only while the unit does not name the wanted one. */
  readonly running?: Release | undefined;
}

/** The release from which a change starts. The unit may name one that was never started and is no longer wanted. */
export const presentOf = ({ running, written }: Releases): Release | undefined => running ?? written;

/** The settings are made for versions up to this major one. Pulsar 5 needs Java 21, and other interfaces for logins. */
const newestMajor = 4;

/** Why a version change is refused. Pulsar's release policy must allow it, and it must be reversible. */
export const obstacleOf = (from: string, to: string): string | undefined => {
  const [fromMajor = 0, fromMinor = 0] = from.split('.').map(Number);
  const [toMajor = 0, toMinor = 0] = to.split('.').map(Number);
  if (fromMajor === toMajor)
    return fromMajor < 3 && Math.abs(toMinor - fromMinor) > 1
      ? `Pulsar supports that only by way of ${fromMajor}.${fromMinor + Math.sign(toMinor - fromMinor)}`
      : undefined;
  if (toMajor < 3) return 'its bookies could not read what later ones have written';
  if (fromMajor < 3) return 'a bookie could not go back if it failed';
  if (toMajor > Math.max(fromMajor, newestMajor))
    return `this agent knows Pulsar only up to ${newestMajor}.x`;
  return Math.abs(toMajor - fromMajor) > 1
    ? `Pulsar supports that only by way of ${fromMajor + Math.sign(toMajor - fromMajor)}.x`
    : undefined;
};

const checksumIn = (options: JsonObject): unknown =>
  isFields(options['version']) ? options['version']['sha256'] : undefined;

/** In their order, the services that are to run the same distribution as this one. */
const alike = ({ service, config }: ProfileInput<unknown>): readonly string[] => {
  const own = checksumIn(config.services[service]?.options ?? {});
  return order.flatMap((profile) =>
    Object.entries(config.services).flatMap(([name, one]) =>
      one.profile === profile && checksumIn(one.options) === own ? [name] : [],
    ),
  );
};

/** What the agent publishes: the distribution that the server runs, once that is the wanted one and has served. */
export const publishedRelease = (
  service: string,
  { wanted, written, archive }: Releases,
  { state }: Pick<Facts, 'state'>,
): Published => {
  const stage = state.stages[service];
  const isTakenUp = stage?.result === 'completed' && stage.changed.length === 0;
  const runs = written?.libraries === wanted.libraries && isTakenUp;
  return releaseReport.write({ release: runs ? (archive?.sha256 ?? 'image') : null });
};

/** The servers that have to change before this one. A host that does not answer may have any. */
const behind = (
  input: ProfileInput<unknown>,
  { peers, published }: Facts,
  { archive }: Releases,
): readonly string[] => {
  const all = alike(input);
  const before = all.slice(0, all.indexOf(input.service));
  const hosts = [
    { instance: 'this host', services: published },
    ...peers.map(({ instance, status }) => ({ instance, services: status?.services })),
  ];
  return hosts.flatMap(({ instance, services }) =>
    before.flatMap((name) => {
      const status = services && { services };
      const { drained, spare } = serviceReport.anyAge(status, name);
      const runsWanted = releaseReport.anyAge(status, name).release === (archive?.sha256 ?? 'image');
      const isDone = status !== undefined && (!hasService(status, name) || drained || spare || runsWanted);
      return isDone ? [] : [`${name} on ${instance}`];
    }),
  );
};

/** Why the unit cannot name the wanted distribution yet. */
const holdOf = (input: ProfileInput<unknown>, facts: Facts, releases: Releases): Want | undefined => {
  const { wanted, archive } = releases;
  const present = presentOf(releases);
  if (wanted.libraries === present?.libraries || (archive === undefined && present === undefined))
    return undefined;
  // These waits delay no restart: the others' restarts are what ends them.

  if (wanted.version === undefined)
    return idleWait(
      `${wanted.libraries} has Pulsar's libraries`,
      ['the download'],
      `they come from ${archive?.url ?? 'the image'}`,
    );
  if (present === undefined) return undefined;
  const obstacle = present.version && obstacleOf(present.version, wanted.version);
  if (obstacle)
    return refuse(
      `${input.service} stays at Pulsar ${present.version}, and does not go to ${wanted.version}: ${obstacle}`,
      'name another archive in the option version',
    );
  const whom = behind(input, facts, releases);
  return whom.length === 0
    ? undefined
    : idleWait(
        `the services before it run Pulsar ${wanted.version}`,
        whom,
        'ZooKeeper goes first, then the bookies, then the brokers, then the proxies',
      );
};

export interface Choice {
  /** Undefined: there is no unit yet, and none may be made. */
  readonly libraries: string | undefined;
  readonly hold: Want | undefined;
  /** `<service>/version`, while there is something to download or to wait for. */
  readonly stages: readonly DesiredStage[];
}

export const chooseRelease = (input: ProfileInput<unknown>, facts: Facts, releases: Releases): Choice => {
  const { service } = input;
  const { wanted, archive } = releases;
  const hold = holdOf(input, facts, releases);
  const fetches =
    archive !== undefined &&
    wanted.version === undefined &&
    alike(input).find((name) => name in facts.observed) === service;
  const wants: readonly Want[] = [
    ...(fetches ? [{ kind: 'archive', ...archive, because: 'the option version names it' } as const] : []),
    ...(hold === undefined ? [] : [hold]),
  ];
  return {
    libraries: (hold === undefined ? wanted : presentOf(releases))?.libraries,
    hold,
    stages:
      wants.length === 0
        ? []
        : [sideStage({ service, name: `${service}/version`, timeoutMs: 900_000 }, wants)],
  };
};
