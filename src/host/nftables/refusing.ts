/** Makes this host's new connections to one server fail at once, for the time of a piece of work. */
import { attempt } from '../../lib/attempt.ts';
import type { Connection } from '../../model/connection.ts';
import type { Nftables, WhileRefusing } from './port.ts';

const table = 'inet hostkeel_refused';
const removal = `add table ${table}\ndelete table ${table}`;

/** The element expires, in case this process is killed before it has removed the table. */
const tableFor = ({ address, port }: Connection): string => {
  const [family, type] = address.includes(':') ? ['ip6', 'ipv6_addr'] : ['ip', 'ipv4_addr'];
  return `table ${table} {
  set servers { type ${type} . inet_service; flags timeout; elements = { ${address} . ${port} timeout 2s }; }
  chain output {
    type filter hook output priority filter;
    ${family} daddr . tcp dport @servers tcp flags & (syn | ack) == syn reject with tcp reset
  }
}`;
};

/** The rule only saves time, so the work is done without it if the kernel takes none. nftables would block to resolve a name. */
export const refusingBy =
  (nftables: Nftables): WhileRefusing =>
  async (server, work) => {
    if (!/^[\d.]+$|:/.test(server.address)) return work();
    attempt(() => nftables.run(`${removal}\n${tableFor(server)}`));
    try {
      return await work();
    } finally {
      attempt(() => nftables.run(removal));
    }
  };
