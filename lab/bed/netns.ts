/** A network of its own: one namespace with one bridge, so that nothing of a bed shows on the machine's interfaces. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stateOf } from './record.ts';
import { must } from './run.ts';

export const bridgeAddress = '10.77.0.1';
export const metadataAddress = '169.254.169.254';
export const bridge = 'br0';

export const namespaceOf = (bed: string): string => `hk-${bed}`;
export const namespacePath = (bed: string): string => `/run/netns/${namespaceOf(bed)}`;
export const namespaceExists = (bed: string): boolean => existsSync(namespacePath(bed));

/** Not `ip netns exec`: that remounts /sys, and systemd-nspawn then finds no cgroups. */
export const enterNamespace = (bed: string): readonly string[] => [
  'nsenter',
  `--net=${namespacePath(bed)}`,
  '--',
];

export const ip = (bed: string, ...args: readonly string[]): Promise<string> =>
  must(['ip', '-n', namespaceOf(bed), ...args]);

/** The namespace's path leads to it only among the mounts of the process that made it. */
const inodeFile = (bed: string): string => join(stateOf(bed), 'network');

/** The bridge's own MAC is fixed, or it would change with each host that comes and go stale in the others' caches. */
export const createNamespace = async (bed: string): Promise<void> => {
  await must(['ip', 'netns', 'add', namespaceOf(bed)]);
  writeFileSync(inodeFile(bed), String(statSync(namespacePath(bed)).ino));
  await ip(bed, 'link', 'set', 'lo', 'up');
  await ip(
    bed,
    'link',
    'add',
    bridge,
    'address',
    '02:77:00:00:00:01',
    'type',
    'bridge',
    'forward_delay',
    '0',
    'mcast_snooping',
    '0',
  );
  await ip(bed, 'addr', 'add', `${bridgeAddress}/24`, 'dev', bridge);
  await ip(bed, 'addr', 'add', `${metadataAddress}/32`, 'dev', bridge);
  await ip(bed, 'link', 'set', bridge, 'up');
};

export const deleteNamespace = async (bed: string): Promise<void> => {
  if (namespaceExists(bed)) await must(['ip', 'netns', 'del', namespaceOf(bed)]);
};

/** The bridge's end of a host's wire, as systemd-nspawn names it. */
export const wireOf = (host: string): string => `vb-${host}`;

export const setWire = async (bed: string, host: string, state: 'up' | 'down'): Promise<void> => {
  await ip(bed, 'link', 'set', wireOf(host), state);
};

const filterRules = (pairs: readonly (readonly [string, string])[]): string => {
  const drop = pairs.flatMap(([a, b]) => [
    `ip saddr ${a} ip daddr ${b} drop`,
    `ip saddr ${b} ip daddr ${a} drop`,
  ]);
  const chain = (name: string, hook: string): readonly string[] => [
    `chain ${name} {`,
    `type filter hook ${hook} priority 0`,
    ...drop,
    '}',
  ];
  // Between hosts, from a host to the bridge itself, and back.
  const chains = [...chain('across', 'forward'), ...chain('inward', 'input'), ...chain('outward', 'output')];
  return ['table bridge hostkeel {', ...chains, '}'].join('\n');
};

/** Replaces what is cut: packets between each pair of addresses vanish. ARP still works, as in a cloud's network. */
export const setPartition = async (
  bed: string,
  pairs: readonly (readonly [string, string])[],
): Promise<void> => {
  const rules = ['table bridge hostkeel', 'delete table bridge hostkeel', filterRules(pairs)].join('\n');
  await must([...enterNamespace(bed), 'nft', '-f', '-'], { input: `${rules}\n` });
};

/** Whether a process lives in the bed's network. */
export const isInside = (bed: string, pid: number): boolean => {
  try {
    return statSync(`/proc/${pid}/ns/net`).ino === Number(readFileSync(inodeFile(bed), 'utf8'));
  } catch {
    return false;
  }
};
