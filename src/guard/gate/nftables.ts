/** The gate as a table of nftables. */
import { randomInt } from 'node:crypto';
import type { Nftables } from '../../host/nftables/port.ts';
import { isFields } from '../../lib/json.ts';
import { connectionKey } from '../../model/connection.ts';
import type { GateRule } from '../../model/lease.ts';
import type { Gate, Timer } from './port.ts';

const table = 'inet hostkeel_lease';

/** Each process that renews a lease has a chain, so that one that is late cannot undo another's renewal. */
const writers = ['agent', 'keeper', 'renewer'] as const;

/** Adds what a flush of the ruleset has removed. */
const declarations = `table ${table} {
  set timers { type mark; flags timeout; }
  set ports { type inet_service; }
  set admin { type inet_service; }
  set replicas { type ipv4_addr . inet_service; }
  ${[...writers, 'clients'].map((chain) => `chain ${chain} { }`).join('\n')}
  chain input { type filter hook input priority filter; }
  chain output { type filter hook output priority filter; }
}`;

const chain = (name: string, rules: readonly string[]): readonly string[] => [
  `flush chain ${table} ${name}`,
  ...rules.map((rule) => `add rule ${table} ${name} ${rule}`),
];

const set = (name: string, elements: readonly (string | number)[]): readonly string[] => [
  `flush set ${table} ${name}`,
  ...(elements.length === 0 ? [] : [`add element ${table} ${name} { ${elements.join(', ')} }`]),
];

/** A reset always passes, so that a client hears at once when its socket is destroyed. */
const fixedRules = [
  ...chain('clients', ['tcp flags rst accept', ...writers.map((writer) => `jump ${writer}`), 'drop']),
  ...chain('input', [
    'tcp dport @ports tcp flags & syn == 0 ip saddr . tcp sport @replicas accept',
    'tcp dport @ports jump clients',
    'tcp dport @admin iif != lo jump clients',
  ]),
  ...chain('output', [
    'tcp sport @ports tcp flags & syn == 0 ip daddr . tcp dport @replicas accept',
    'tcp sport @ports jump clients',
    'tcp sport @admin oif != lo jump clients',
  ]),
];

/** A rule can look up only a packet's field, so the timer's name is made of one. */
const whileRunning = (timer: Timer): string => `meta mark & 0 | ${timer} @timers accept`;

/** A server may name a replica's host in another form, and that replica is then treated like a client. */
const isIpv4 = /^\d{1,3}(\.\d{1,3}){3} \. [1-9]\d{0,4}$/;

const whole = ({ ports, adminPort, replicas }: GateRule): readonly string[] => [
  ...fixedRules,
  ...set('ports', ports),
  ...set('admin', adminPort === undefined ? [] : [adminPort]),
  ...set(
    'replicas',
    replicas.map(connectionKey).filter((key) => isIpv4.test(key)),
  ),
];

/** No timer has this name. With it, the kernel is shown every kind of rule before any lease needs it. */
const never = 0;
const noTimers = writers.flatMap((writer) => chain(writer, [whileRunning(never)]));

export const nftablesGate = (nftables: Nftables, writer: (typeof writers)[number]): Gate => {
  const run = (...commands: readonly string[]) => nftables.run([declarations, ...commands].join('\n'));
  const listed = (name: string): readonly number[] =>
    nftables.run(`list set ${table} ${name}`).flatMap((object) => {
      const found = isFields(object) && isFields(object['set']) ? object['set']['elem'] : undefined;
      return Array.isArray(found) ? found.map(Number) : [];
    });
  return {
    start(ms) {
      const timer = randomInt(never + 1, 2 ** 32);
      run(`add element ${table} timers { ${timer} timeout ${Math.max(1, Math.floor(ms))}ms }`);
      return timer;
    },
    write: (rule, timer) =>
      run(...whole(rule), ...(timer === undefined ? [] : chain(writer, [whileRunning(timer)]))),
    shut: (rule) => run(...whole(rule), ...noTimers),
    lift: () => run(...whole({ ports: [], replicas: [] }), ...noTimers),
    read() {
      try {
        const [adminPort] = listed('admin');
        return { ports: listed('ports'), ...(adminPort && { adminPort }), replicas: [] };
      } catch {
        return undefined;
      }
    },
  };
};
