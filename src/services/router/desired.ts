/** The stage of a router. It waits for no primary, so it holds up nothing while a cluster forms or fails over. Pure. */
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, FileWant, Want } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { ownStage, runningUnit } from '../common/desired-stage.ts';
import { fingerprintOf } from '../common/fingerprint.ts';
import { directoryWant, lasting, refuse, waitFor } from '../common/wants.ts';
import { configText, placesOf, scriptText, settingsDigest, unitText } from './haproxy.ts';
import type { Observed } from './observe.ts';
import { type Input, maxMembers } from './options.ts';
import { stateText } from './pooler/script.ts';

export const filesOf = (input: Input): readonly [unit: FileWant, ...settings: FileWant[]] => {
  const places = placesOf(input);
  return [
    textFile(places.unitPath, unitText(input), "the package's own unit stays free for other uses"),
    ...(input.options.pooler
      ? [lasting(textFile(places.pooler.files.state, stateText, 'HAProxy reports on the pooler by it'))]
      : []),
    textFile(places.config, configText(input), "HAProxy's settings"),
    {
      ...textFile(places.script, '', 'the script with which HAProxy holds and closes connections'),
      content: [scriptText(input)],
    },
  ];
};

/** While the members cannot be read, their file stays as it is. */
const membersFile = (input: Input, observed: Observed, list: 'members' | 'standby'): readonly Want[] => {
  const [cluster, addresses, others] =
    list === 'members'
      ? [input.options, observed.addresses, observed.standby]
      : [input.options.standby, observed.standby, observed.addresses];
  if (addresses?.kind !== 'known') return [];
  // A primary that is detached from its group goes on taking the writes.
  const last = lastKnown(observed.routing)?.value.lastPrimary ?? '';
  const isElsewhere = others?.kind === 'known' && others.value.includes(last);
  const primary = cluster?.members === undefined && !isElsewhere && last;
  const all = [...new Set([...addresses.value, ...(primary ? [primary] : [])])].toSorted();
  if (all.length > maxMembers)
    return [
      refuse(
        `the cluster has ${all.length} hosts, and a router takes ${maxMembers}`,
        'list the database hosts in the option members',
      ),
    ];
  const text = all.map((address) => `${address}\n`).join('');
  return [lasting(textFile(placesOf(input)[list], text, 'HAProxy reads it every second'))];
};

const waits = (input: Input, { addresses, standby, routing }: Observed): readonly Want[] => {
  const until = (because: string) => [
    waitFor('local', 'the router answers', [placesOf(input).unitName], because),
  ];
  if (routing.kind === 'unknown') return until(routing.because);
  if (routing.value.settings !== settingsDigest(input))
    return until('HAProxy still runs with its previous settings; another program may have one of its ports');
  return addresses.kind === 'unknown' && standby?.kind !== 'known' && routing.value.lastPrimary === ''
    ? [waitFor('barrier', 'the members are read', [input.options.group ?? 'the cluster'], addresses.because)]
    : [];
};

export const desired = (input: Input, _facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { folder, unitName } = placesOf(input);
  const files = filesOf(input);
  const [unit, ...settings] = files;
  const rule = { restart: 'free', restartBecause: 'its unit has changed' } as const;
  return [
    ownStage(
      input,
      [],
      [
        { kind: 'package', anyOf: ['haproxy'], because: 'it carries the connections' },
        directoryWant(folder, 0o755, 'root', 'its settings'),
        ...membersFile(input, observed, 'members'),
        ...membersFile(input, observed, 'standby'),
        ...(observed.obstacle ? [refuse(observed.obstacle.because, observed.obstacle.remedy)] : []),
        ...files,
        {
          ...runningUnit(unitName, files, rule, 'the router'),
          // It holds no data, so it need not wait for the agent or for AWS after a boot.
          enabled: true,
          inUse: true,
          cold: fingerprintOf([unit]),
          hot: fingerprintOf(settings),
          reload: 'signal',
        },
        ...waits(input, observed),
      ],
    ),
  ];
};
