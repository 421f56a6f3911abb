/** The cut of `agent drill --live`: firewall rules that isolate this host from its peers, and expire in the kernel. Pure. */

/** The bounds of `--cut`, ms. A ledger that gets no row during the longest is not yet removed. */
export const cutBounds = { leastMs: 1_000, mostMs: 300_000 } as const;

export const cutUnit = 'hostkeel-drill-cut.service';
const table = 'inet hostkeel_drill';

export interface Cut {
  readonly ms: number;
  /** IPv4 addresses. */
  readonly peers: readonly string[];
  /** The servers' port. */
  readonly port: number;
}

/** The ports of this host's SSH sessions, from the output of `ss -Htnp`, and the usual one. */
export const sshPorts = (sockets: string): readonly number[] => {
  const used = [...sockets.matchAll(/^ESTAB +\d+ +\d+ +\S+:(\d+) .*"sshd[^"]*"/gm)];
  return [...new Set([22, ...used.map(([, port]) => Number(port))])];
};

/**
 * For `nft -f`, which applies all or nothing. Only packets of the addresses in the set are dropped, and the kernel empties
 * the set. Two things pass: SSH, since an operator may have come through a peer, and root's connections to the peers' servers,
 * by which the ledger finds the next primary. The server and Orchestrator have other users. Nothing here needs connection
 * tracking, which would stay loaded on a busy host.
 */
export const cutRules = ({ ms, peers, port }: Cut, ssh: readonly number[]): string => {
  const elements = peers.map((address) => `${address} timeout ${Math.ceil(ms / 1_000)}s`).join(', ');
  const sessions = ['sport', 'dport'].map((end) => `tcp ${end} { ${ssh.join(', ')} } accept`);
  const chain = (name: string, hook: string, rules: readonly string[]): readonly string[] => [
    `chain ${name} {`,
    ...[`type filter hook ${hook} priority 0; policy accept;`, ...sessions, ...rules].map((r) => `  ${r}`),
    '}',
  ];
  const body = [
    `set peers { type ipv4_addr; flags timeout; elements = { ${elements} }; }`,
    ...chain('inward', 'input', [`ip saddr @peers tcp sport ${port} accept`, 'ip saddr @peers drop']),
    ...chain('outward', 'output', [
      // A socket that its process has closed has no user, and still has to send its last packets.
      `ip daddr @peers tcp dport ${port} meta skuid != 0 drop`,
      `ip daddr @peers tcp dport ${port} accept`,
      'ip daddr @peers drop',
    ]),
  ];
  return [`table ${table} {`, ...body.map((line) => `  ${line}`), '}', ''].join('\n');
};

/** How long the unit outlasts the cut, which begins after it; s. */
const spareSeconds = 10;

/** Starts the unit that removes the rules when it times out or is stopped. */
export const cutUnitArgv = ({ ms }: Cut): readonly string[] => [
  ...['systemd-run', '--collect', '--quiet', `--unit=${cutUnit}`],
  '--description=hostkeel: a drill cuts this host off from its peers',
  `--property=ExecStopPost=-nft delete table ${table}`,
  ...['--', 'sleep', String(Math.ceil(ms / 1_000) + spareSeconds)],
];
