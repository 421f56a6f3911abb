/** The remark on members whose kernel could not end a lease. Pure. */
import type { Host } from './input.ts';

/** A single server has no successor, and needs no gate. */
export const gateRemarks = (hosts: readonly Host[]): readonly string[] =>
  hosts.flatMap(({ name, status }) => {
    const fault = hosts.length > 1 ? status?.about?.gateFault : undefined;
    return fault === undefined
      ? []
      : [
          `as the primary, ${name} would depend on systemd to end its lease (${fault}); install nftables there, and leave hostkeel.service its CAP_NET_ADMIN`,
        ];
  });
