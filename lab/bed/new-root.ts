/** Gives a host a blank root from an image, as EC2 replaces a root volume. Its attached disks and shared mounts stay. */
import { appendFileSync, cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { discardRoot, disksOf, remountDisks } from './disks.ts';
import { type Roster, setHosts } from './hosts.ts';
import { layOut } from './layout.ts';
import type { Host, NewRoot } from './types.ts';

/** What an instance has from its launch, and so gets again at a first boot: its network, its user data, and where AWS is. */
const launchFiles = [
  'etc/systemd/network/10-host0.network',
  'etc/environment',
  'etc/systemd/system.conf.d/aws.conf',
  'etc/systemd/system/*.d/aws.conf',
];

/** With this file cloud-init runs real user data. Without it, the agent's file stands for what that would write. */
const userData = 'etc/cloud/cloud.cfg.d/99_instance.cfg';
const agentFile = 'etc/hostkeel/agent.yaml';

/** On EC2 it lies on the root. The bed may give it a disk only so that it can fail alone. */
const partsOfRoot = ['/var/lib/hostkeel'];

const imageFile = 'etc/bed-image-id';

/** The id of the image on the host's own root. Undefined for the root that it was launched with. */
export const replacedImageOf = ({ root }: Host): string | undefined =>
  existsSync(join(root, imageFile)) ? readFileSync(join(root, imageFile), 'utf8') : undefined;

/** In the host's folder. It has the journals of its earlier roots, which explain a failed test. */
export const formerJournals = 'former-roots.log';

export const replaceRoot = async (roster: Roster, host: Host, wanted: NewRoot): Promise<void> => {
  const { hosts, image: own } = roster.record;
  const { imageId, image = own } = wanted;
  const before = hosts.find(({ name }) => name === host.name);
  if (before === undefined || host.leaderPid() !== undefined)
    throw new Error(`host ${host.name} gets a new root only while it is off`);
  const after = { ...before, lower: image.layers, unified: image.unified ?? false };
  const disks = disksOf(roster.record, after);
  appendFileSync(join(disks.folder, formerJournals), await host.journal().catch(String));
  const hasUserData = existsSync(join(host.root, userData));
  const aside = join(disks.folder, 'launch');
  for (const file of globSync([...launchFiles, hasUserData ? userData : agentFile], { cwd: host.root }))
    cpSync(join(host.root, file), join(aside, file));
  await remountDisks(disks, () => discardRoot(disks, partsOfRoot));
  setHosts(
    roster,
    roster.record.hosts.map((one) => (one.name === host.name ? after : one)),
  );
  layOut(host.root, after);
  cpSync(aside, host.root, { recursive: true });
  rmSync(aside, { recursive: true });
  if (hasUserData) rmSync(join(host.root, 'etc/cloud/cloud-init.disabled'), { force: true });
  writeFileSync(join(host.root, imageFile), imageId);
};
