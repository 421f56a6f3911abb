/** Reports Orchestrator's TLS and the guard of raft's port. A gap is a warning, because failovers work as before. Pure. */
import { docPage } from '../../model/remedies.ts';
import type { Observed } from './observe.ts';
import type { Firewall } from './observe-firewall.ts';
import type { Tls } from './observe-tls.ts';
import { firewallPaths } from './paths.ts';
import { type Evaluated, say } from './verdicts.ts';

const warn = (found: string, because: string, remedy: string) => ({
  ...say('pass', found, because),
  warning: { kind: 'security', because, remedy } as const,
});

const seeFirewall = (firewall: Firewall) => {
  const open = "Orchestrator's raft port has no login, and no firewall on this host";
  const without = "or set Orchestrator's option raft_firewall: false";
  if (firewall.kind === 'no-nft')
    return warn(
      'not guarded',
      `${open}: ${firewallPaths.nft} is missing`,
      `install the package nftables, ${without}`,
    );
  return firewall.kind === 'wanted' && !firewall.isOpen
    ? say('pass', 'closed to other users', 'the agent could not connect to it')
    : warn(
        'not guarded',
        `${open}: the rules are not loaded`,
        `systemctl restart --no-block ${firewallPaths.unit} # the agent tries that every minute`,
      );
};

const checkRaftPort = (firewall: Firewall): Evaluated => ({
  check: 'raft-port',
  level: 'self',
  expected: "only Orchestrator's user reaches raft's port; otherwise a warning",
  doesNotProve: 'that the other members keep their users out, or that nobody is on the path',
  ...seeFirewall(firewall),
});

const seeTls = ({ certificate, verifies, logins }: Tls, now: number) => {
  const [, until] = certificate.valid;
  const found = `HTTPS until ${new Date(until).toISOString()}, logins ${logins ? 'with' : 'without'} TLS`;
  if (now >= until) return say('fail', found, 'its certificate has expired');
  if (verifies) return say('pass', found, 'it verifies the certificates of other members');
  const because =
    "Orchestrator encrypts but verifies nobody, and replicas check only the issuer: a member's certificate does not name its address";
  return warn(
    found,
    because,
    `give each member a certificate with its IP address: ${docPage('mysql/orchestrator')}`,
  );
};

const checkTls = (loaded: Tls, now: number): Evaluated => ({
  check: 'tls',
  level: 'self',
  expected: 'the certificate that it has loaded is valid',
  doesNotProve: 'that raft is encrypted: it never is',
  ...seeTls(loaded, now),
});

export const securityVerdicts = ({ tls, firewall }: Observed, now: number): readonly Evaluated[] => [
  ...(tls?.loaded === undefined ? [] : [checkTls(tls.loaded, now)]),
  ...(firewall?.kind === 'wanted' || firewall?.kind === 'no-nft' ? [checkRaftPort(firewall)] : []),
];
