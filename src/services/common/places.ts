/** The name of a service's systemd unit and the paths of its files, derived from the service's name. */
import type { AgentConfig } from '../../model/config.ts';
import { unitNameOf } from '../../model/program.ts';

export const unitPlaces = (name: string) => ({
  unitName: unitNameOf(name),
  unitPath: `/etc/systemd/system/hostkeel-${name}.service`,
  environmentPath: `/etc/default/hostkeel-${name}`,
  /** Below /var/log, made by systemd. */
  logDirectory: `hostkeel-${name}`,
});

export type UnitPlaces = Readonly<ReturnType<typeof unitPlaces>>;

/** The folders of a service that names none itself. Under `agent up` they are beside the configuration. */
export const serviceFolders = (
  service: string,
  { foreground }: AgentConfig,
): { readonly settings: string; readonly data: string } =>
  foreground === undefined
    ? { settings: `/etc/hostkeel-${service}`, data: `/var/lib/hostkeel-${service}` }
    : { settings: `${foreground.home}/settings/${service}`, data: `${foreground.home}/data/${service}` };

/** Who owns a file that is meant for `user`. Without root's rights everything belongs to the one account. */
export const ownerOf = (
  user: string,
  { foreground }: AgentConfig,
  group = user,
): { readonly owner: string; readonly group: string } =>
  foreground?.account === undefined
    ? { owner: user, group }
    : { owner: foreground.account.user, group: foreground.account.group };
