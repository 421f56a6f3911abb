/** The kernel's table that holds back what a server sends to some of its clients. It outlives the agent. */
import * as z from 'zod';
import type { Nftables } from '../../host/nftables/port.ts';
import { type Connection, connectionKey } from '../../model/connection.ts';

export interface HeldClient extends Connection {
  readonly serverPort: number;
  /** The start of the server that has the connection. */
  readonly start: string;
}

const name = 'hostkeel_answers';
const table = `inet ${name}`;

/** An IPv6 packet's length leaves out its header. */
const families = [
  { family: 'ip', type: 'ipv4_addr', headerBytes: 20 },
  { family: 'ip6', type: 'ipv6_addr', headerBytes: 0 },
] as const;

/** The sizes that a TCP header may have, in words of four bytes. */
const headerWords = [5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15];

/** A packet without data passes, so that a client's keepalive probes are answered. */
const withoutData = families.flatMap(({ family, headerBytes }) =>
  headerWords.map((words) => `tcp doff ${words} ${family} length ${headerBytes + 4 * words} accept`),
);

const setOf = ({ family, type }: (typeof families)[number], clients: readonly HeldClient[]): string => {
  const elements = clients
    .filter(({ address }) => address.includes(':') === (family === 'ip6'))
    .map((client) => `${connectionKey(client)} . ${client.serverPort} comment "${client.start}"`);
  const content = elements.length === 0 ? '' : `elements = { ${elements.join(', ')} };`;
  return `set clients_${family} { type ${type} . inet_service . inet_service; ${content} }`;
};

/** The priority lies before that of NAT, so the rules see the addresses that the server sees. */
const tableOf = (clients: readonly HeldClient[]): string => `table ${table} {
  ${families.map((family) => setOf(family, clients)).join('\n  ')}
  chain held {
    tcp flags & rst == rst accept
    ${withoutData.join('\n    ')}
    drop
  }
  chain output {
    type filter hook output priority raw;
    ${families.map(({ family }) => `${family} daddr . tcp dport . tcp sport @clients_${family} jump held`).join('\n    ')}
  }
}`;

/** Replaces the whole table in one transaction. Without clients, there is none. */
export const writeHeld = (nftables: Nftables, clients: readonly HeldClient[]): void => {
  const wanted = clients.length === 0 ? [] : [tableOf(clients)];
  nftables.run([`add table ${table}`, `delete table ${table}`, ...wanted].join('\n'));
};

const tableShape = z.object({ table: z.object({ family: z.literal('inet'), name: z.literal(name) }) });

const elementShape = z.object({
  val: z.object({ concat: z.tuple([z.string(), z.number(), z.number()]) }),
  comment: z.string(),
});
const setShape = z.object({ set: z.object({ elem: z.array(z.object({ elem: elementShape })) }) });

export const readHeld = (nftables: Nftables): readonly HeldClient[] => {
  if (!nftables.run('list tables').some((one) => tableShape.safeParse(one).success)) return [];
  return nftables
    .run(`list table ${table}`)
    .flatMap((one) => setShape.safeParse(one).data?.set.elem ?? [])
    .map(({ elem: { val, comment } }) => {
      const [address, port, serverPort] = val.concat;
      return { address, port, serverPort, start: comment };
    });
};
