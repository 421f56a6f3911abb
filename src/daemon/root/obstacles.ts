/** Finds what would be lost with this host's root volume, and whether its cluster can spare the host. */
import { basename } from 'node:path';
import type { BoundService } from '../../engine/profile/bind.ts';
import type { Files } from '../../host/files/port.ts';
import { shellWord } from '../../lib/shell.ts';
import { backupLock, backupLockOf } from '../../model/backup-status.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { isDue, noticeText } from '../../model/notice.ts';
import type { Overview } from '../../model/overview.ts';
import { lastKnown } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import type { RootObstacle, RootRequest } from '../../model/root-replacement.ts';
import { systemPaths } from '../../model/volume.ts';
import { orderInForce } from '../../operations/upgrade/order.ts';
import { editedFiles } from './edited-files.ts';

export interface RootHost {
  readonly files: Files;
  readonly config: Pick<AgentConfig, 'roles'>;
  /** The configuration's main file. */
  readonly configPath: string;
  readonly facts: Pick<Facts, 'state' | 'members' | 'identity'>;
  readonly services: readonly Pick<BoundService, 'name' | 'places' | 'backup' | 'repository'>[];
}

interface Kept {
  readonly path: string;
  readonly what: string;
  /** The described service whose data an operator may give up. */
  readonly discardable?: string;
}

const entriesOf = async (files: Files, directory: string | undefined) =>
  directory === undefined || !(await files.exists(directory)) ? [] : files.entries(directory);

const keptBy = async (files: Files, service: RootHost['services'][number]): Promise<readonly Kept[]> => {
  const { name, places, backup, repository } = service;
  const links = (await entriesOf(files, places?.links)).filter(({ type }) => type === 'link');
  const data = [...(places?.directories ?? []), ...links.map(({ path }) => path)];
  const target = (backup ?? repository)?.target;
  return [
    ...data.map((path) => ({ path, what: `data of ${name}` })),
    ...(target?.kind === 'directory' ? [{ path: target.path, what: `the backups of ${name}` }] : []),
  ];
};

/** Described services, also those that were removed without their data. */
const describedData = async ({ files, facts, services }: RootHost): Promise<readonly Kept[]> => {
  const all = Object.entries(facts.state.services ?? {})
    .filter(([name]) => !services.some((one) => one.name === name && one.places !== undefined))
    .flatMap(([name, { data }]) =>
      data.map(({ path }) => ({ path, what: `data of ${name}`, discardable: name })),
    );
  const entries = await Promise.all(all.map(({ path }) => entriesOf(files, path)));
  return all.filter((_, at) => entries[at]?.length);
};

const dataObstacles = async (host: RootHost, { discards }: RootRequest): Promise<readonly RootObstacle[]> => {
  const { files, config, services } = host;
  const kept: readonly Kept[] = [
    ...(await Promise.all(services.map((service) => keptBy(files, service)))).flat(),
    ...(await describedData(host)).filter(({ discardable = '' }) => !discards.includes(discardable)),
    ...(config.roles.provider === 'file' ? [{ path: config.roles.path, what: 'the role record' }] : []),
  ];
  const devicesOf = (paths: readonly string[]) =>
    Promise.all(paths.map(async (path) => (await files.space(path)).device));
  const [system, devices] = await Promise.all([
    devicesOf(systemPaths),
    devicesOf(kept.map(({ path }) => path)),
  ]);
  const onRoot = kept.filter((_, at) => system.includes(devices[at] ?? -1));
  return onRoot
    .filter(({ path }, at) => !onRoot.slice(0, at).some((above) => `${path}/`.startsWith(`${above.path}/`)))
    .map(({ path, what, discardable }) => ({
      kind: 'data',
      because: `${path} holds ${what}, and is on the root volume`,
      remedy:
        discardable === undefined
          ? `move it to a volume of its own (${docPage('images')}), or replace the whole instance`
          : `move it to a volume of its own, or give it up with --discard ${discardable}`,
    }));
};

const transactionObstacles = async ({
  files,
  facts,
  services,
}: RootHost): Promise<readonly RootObstacle[]> => {
  const self = lastKnown(facts.identity)?.value.instance;
  const found = await Promise.all(
    services.map(async ({ places }) => {
      const { directory, prefix = '' } = places?.savedTransactions ?? {};
      return (await entriesOf(files, directory)).filter(({ path }) => basename(path).startsWith(prefix));
    }),
  );
  return found.flat().map(({ path }) => ({
    kind: 'transactions',
    because: `${path} holds transactions that a failover has left out, and nobody has collected them`,
    remedy: `agent fleet pull ${shellWord(`${self}:${path}`)} saved && agent fleet run --select ${self} -- rm ${shellWord(path)}`,
  }));
};

const editObstacles = async ({ files, configPath }: RootHost): Promise<readonly RootObstacle[]> =>
  (await editedFiles(files, configPath)).map((path) => ({
    kind: 'edit',
    because: `${path} was written after the first boot, so a new root volume would not have it as it is`,
    remedy: `put the change into the image or a store (${docPage('stored-configuration')}), or give it up; then add --new-configuration`,
  }));

const upgradeObstacles = ({ facts, services }: RootHost): readonly RootObstacle[] =>
  services
    .flatMap(({ name }) => orderInForce(facts, name) ?? [])
    .map(({ to }) => ({
      kind: 'upgrade',
      because: `the upgrade to ${to} has not ended, and its way back is on the root volume`,
      remedy: 'end it with agent upgrade --finish or agent upgrade --rollback',
    }));

/** What an operator has to remove; waiting does not help. */
export const lossObstacles = async (
  host: RootHost,
  request: RootRequest,
): Promise<readonly RootObstacle[]> => [
  ...(await dataObstacles(host, request)),
  ...(await transactionObstacles(host)),
  ...(request.newConfiguration ? [] : await editObstacles(host)),
  ...upgradeObstacles(host),
];

/** A reboot would end the backup, which may have run for hours. */
export const backupObstacle = (
  services: RootHost['services'],
  isLocked: (name: string) => boolean,
): RootObstacle | undefined => {
  const busy = services.find(
    ({ name, backup, repository }) =>
      (backup !== undefined && isLocked(backupLock)) ||
      (repository !== undefined && isLocked(backupLockOf(name))),
  );
  return (
    busy && {
      kind: 'backup',
      because: `this host is making a backup of ${busy.name}`,
      remedy: 'try again when the backup has ended',
    }
  );
};

/** Why the cluster cannot spare this host now. */
export const clusterObstacle = (overview: Overview, mayBeDegraded = false): RootObstacle | undefined => {
  const { members, outcome, sentence, survives, failsOver, writerless, alone, problems, at } = overview;
  const others = members.filter(({ self }) => !self);
  const [problem] = problems;
  const needed = (because: string): RootObstacle => ({
    kind: 'needed',
    because: `the cluster cannot spare this host: ${because}`,
    remedy: problem?.remedy ?? 'agent status --watch',
  });
  const going = others.find(({ notice }) => isDue(notice, at));
  if (going?.notice !== undefined) return needed(`${going.name} ${noticeText(going.notice)}`);
  const isWhole =
    (survives || failsOver || others.length === 0) &&
    members.every(({ primary, streams }) => writerless || primary || streams);
  const isWell = outcome === 'pass' || (outcome === 'degraded' && mayBeDegraded && isWhole);
  if (!isWell || (writerless && survives === undefined)) return needed(problem?.because ?? sentence);
  if (alone || others.length === 0 || (writerless && !survives))
    return {
      kind: 'downtime',
      because: `clients cannot do without this host: ${sentence}`,
      remedy: 'add hosts, or accept the outage of a reboot with --downtime',
    };
  return members.some(({ self, primary }) => self && primary)
    ? { kind: 'primary', because: 'this host is the primary', remedy: 'agent switchover --yes' }
    : undefined;
};
