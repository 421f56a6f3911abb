/** Keeps a bookie's admin port, which asks for no login, from the host's other users. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { nft } from '../../common/firewall.ts';
import { settingsIn } from '../origin/given.ts';
import type { Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';

const table = 'inet hostkeel_bookie';

const because = "it keeps local users from the bookie's admin port";
const nftables: Want = { kind: 'package', anyOf: ['nftables'], because };

export const firewallPackage = ({ http_users }: BookkeeperOptions): readonly Want[] =>
  Array.isArray(http_users) ? [nftables] : [];

const isDefault = ({ options, config }: ProfileInput<BookkeeperOptions>): boolean =>
  options.http_users === undefined && settingsIn(options).firewall && config.foreground === undefined;

/** The default waits for nftables, so that a host which cannot install it still runs its bookie. */
export const withDefaultUsers = (
  input: ProfileInput<BookkeeperOptions>,
  { hasNft }: Observed,
): BookkeeperOptions => (isDefault(input) && hasNft ? { ...input.options, http_users: [] } : input.options);

export const firewallStages = (
  input: ProfileInput<BookkeeperOptions>,
  { hasNft }: Observed,
): readonly DesiredStage[] => {
  const { service } = input;
  const side = { service, name: `${service}/firewall`, timeoutMs: 300_000, because };
  return isDefault(input) && !hasNft ? [sideStage(side, [nftables])] : [];
};

/** The rules, and the lines with which the bookie's unit loads them. It does not start without them. */
export const firewallOf = (
  { http_users, http_port }: Pick<BookkeeperOptions, 'http_users' | 'http_port'>,
  home: string,
): { readonly files: readonly FileWant[]; readonly lines: string } => {
  if (!Array.isArray(http_users)) return { files: [], lines: '' };
  const path = `${home}/conf/bookkeeper.nft`;
  const users = [...new Set(['root', ...http_users])].map((name) => `"${name}"`).join(', ');
  const rules = `table ${table}
delete table ${table}
table ${table} {
  chain outward {
    type filter hook output priority 0; policy accept;
    oif lo tcp dport ${http_port} tcp flags & (syn | ack) == syn meta skuid != { ${users} } reject with tcp reset
  }
}
`;
  return {
    files: [textFile(path, rules, "only these users may reach the bookie's admin port")],
    lines: `ExecStartPre=+${nft} -f ${path}\nExecStopPost=-+${nft} delete table ${table}\n`,
  };
};
