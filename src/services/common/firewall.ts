/** A table of nftables with a unit that loads it. The agent's own sandbox may not change the firewall. Pure. */
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { UnitWant, Want } from '../../model/want.ts';
import { unitPathOf } from './desired-timer.ts';
import { fingerprintOf } from './fingerprint.ts';
import { note } from './replication/steps.ts';
import { absent, rootFile } from './wants.ts';

export const nft = '/usr/sbin/nft';

export interface Firewall {
  /** Its family and name. */
  readonly table: string;
  readonly unit: string;
  /** The file for `nft -f`. */
  readonly rules: string;
  readonly description: string;
  /** It is loaded at a boot, before anybody can log in. */
  readonly isEnabled?: true;
  readonly because: string;
}

const unitText = ({ table, rules, description, isEnabled }: Firewall): string =>
  `# Written by hostkeel; changes are overwritten.
[Unit]
Description=hostkeel: ${description}
# That unit flushes all tables.
After=nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
${isEnabled ? 'Before=systemd-user-sessions.service\n\n[Install]\nWantedBy=multi-user.target\n' : ''}
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${nft} -f ${rules}
ExecReload=${nft} -f ${rules}
ExecStop=-${nft} delete table ${table}
`;

type Installed = Pick<Firewall, 'unit' | 'rules' | 'isEnabled'>;

const unitWant = ({ unit, rules, isEnabled }: Installed, because: string): UnitWant => ({
  kind: 'unit',
  name: unit,
  enabled: isEnabled === true,
  running: true,
  cold: '',
  hot: '',
  reads: [rules, unitPathOf(unit)],
  reload: 'signal',
  restart: 'free',
  restartBecause: 'it has no process',
  noWayBack: true,
  because,
});

/** The rules' file goes last, because it shows that something is left to remove. */
export const firewallRemoval = (firewall: Installed, because: string): readonly Want[] => [
  { ...unitWant(firewall, because), enabled: false, running: false, ifPresent: true },
  ...[unitPathOf(firewall.unit), firewall.rules].map((path) => absent(path, because)),
];

/** Rules that somebody keeps flushing are loaded again no more often, ms. */
const repairMs = 60_000;

export const firewallNote = declareNote('<unit>', 'A table of nftables', {
  repaired: field.number('when its rules were last loaded again, Unix ms'),
});

/** `isOpen`: a connection was made that the rules forbid. */
export const firewallWants = (
  firewall: Firewall,
  text: string,
  { stage, isOpen }: { readonly stage: string; readonly isOpen: boolean },
  { at, state }: Facts,
): readonly Want[] => {
  const { unit, rules, because } = firewall;
  const files = [rootFile(rules, [text], because), rootFile(unitPathOf(unit), [unitText(firewall)], because)];
  const loaded = { ...unitWant(firewall, because), hot: fingerprintOf(files) };
  const last = firewallNote(unit).read(state).repaired ?? 0;
  if (!isOpen || state.loaded[unit] === undefined || Math.abs(at.wall - last) < repairMs)
    return [...files, loaded];
  const why = 'a port is open that the rules close, so they are gone';
  return [
    ...files,
    note(stage, 'repair', { notes: firewallNote(unit).write({ repaired: at.wall }) }, why),
    { ...loaded, again: { restart: 'free', restartBecause: loaded.restartBecause, because: why } },
  ];
};
