/** What makes one host of an image: its name, identity and address, written before it boots. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bridgeAddress, metadataAddress } from './netns.ts';
import type { HostRecord } from './record.ts';

/** IgnoreCarrierLoss: a cut wire in a cloud takes neither address nor route from the host. */
const network = (address: string): string => `[Match]
Name=host0
[Network]
Address=${address}/24
Gateway=${bridgeAddress}
LinkLocalAddressing=no
IPv6AcceptRA=no
ConfigureWithoutCarrier=yes
IgnoreCarrierLoss=yes
[Route]
Destination=${metadataAddress}/32
Scope=link
`;

/** Kept on disk, so that a host whose plug was pulled can still be asked; small, because disks are saved. */
const journal = `[Journal]
Storage=persistent
SystemMaxUse=48M
SystemMaxFileSize=16M
RateLimitIntervalSec=0
`;

const masked = [
  // They would take apt's lock at a random moment.
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
  // Nobody sits at a host, and hosts boot by the hundred.
  'systemd-logind.service',
  'getty-static.service',
  'systemd-update-utmp.service',
  'systemd-update-utmp-runlevel.service',
  'dev-hugepages.mount',
  'e2scrub_reap.service',
];

/** They find nothing to do on a host of the bed, at each boot and at each reload of systemd. That of fstab stays. */
const idleGenerators = [
  ...['cryptsetup', 'debug', 'factory-reset', 'getty', 'gpt-auto', 'hibernate-resume', 'integritysetup'],
  ...['rc-local', 'run', 'ssh', 'system-update', 'sysv', 'veritysetup'],
];

const put = (root: string, path: string, content: string): void => {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
};

const link = (root: string, path: string, target: string): void => {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  rmSync(file, { force: true });
  symlinkSync(target, file);
};

/** Writes into the merged root of a host that was never booted. */
export const layOut = (root: string, host: HostRecord): void => {
  put(root, 'etc/hostname', `${host.name}\n`);
  put(root, 'etc/hosts', `127.0.0.1 localhost\n${host.address} ${host.name}\n`);
  put(root, 'etc/machine-id', `${randomBytes(16).toString('hex')}\n`);
  utimesSync(join(root, 'etc/machine-id'), 0, 0);
  put(root, 'etc/systemd/network/10-host0.network', network(host.address));
  put(root, 'etc/systemd/journald.conf.d/bed.conf', journal);
  mkdirSync(join(root, 'var/log/journal'), { recursive: true });
  linkUnit(root, 'systemd-networkd.service');
  for (const unit of masked) link(root, `etc/systemd/system/${unit}`, '/dev/null');
  for (const name of idleGenerators)
    link(root, `etc/systemd/system-generators/systemd-${name}-generator`, '/dev/null');
};

const wanted = (unit: string): string => `etc/systemd/system/multi-user.target.wants/${unit}`;

/** Enables a unit as an image would: by its link, without asking a running systemd. */
export const linkUnit = (root: string, unit: string): void =>
  link(root, wanted(unit), `/usr/lib/systemd/system/${unit}`);

export const unlinkUnit = (root: string, unit: string): void =>
  rmSync(join(root, wanted(unit)), { force: true });

/** A real machine gets its id at its first boot. The agent reads that time from the file. */
export const dateMachineId = (root: string): void => {
  const file = join(root, 'etc/machine-id');
  const now = (Date.now() + 1) / 1_000;
  if (statSync(file, { throwIfNoEntry: false })?.mtimeMs === 0) utimesSync(file, now, now);
};
