/** Reports Orchestrator's TLS and the guard of raft's port. A gap is a warning, because failovers work as before. Pure. */

import { docPage } from '../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../common/check-verdict.ts';
import type { Observed } from './observe.ts';
import type { Firewall } from './observe-firewall.ts';
import type { Tls } from './observe-tls.ts';
import { firewallPaths } from './paths.ts';

const sayOfPort = defineCheck(
  'raft-port',
  'self',
  "only Orchestrator's user reaches raft's port; otherwise a warning",
  'that the other members keep their users out, or that nobody is on the path',
);

const sayOfTls = defineCheck(
  'tls',
  'self',
  'the certificate that it has loaded is valid',
  'that raft is encrypted: it never is',
);

const warn = (say: typeof sayOfTls, found: string, because: string, remedy: string): CheckVerdict => ({
  ...say('pass', found, because),
  warning: { kind: 'security', because, remedy },
});

const checkRaftPort = (firewall: Firewall): CheckVerdict => {
  const unguarded = (why: string, remedy: string) =>
    warn(
      sayOfPort,
      'not guarded',
      `Orchestrator's raft port has no login, and no firewall on this host: ${why}`,
      remedy,
    );
  if (firewall.kind === 'no-nft')
    return unguarded(
      `${firewallPaths.nft} is missing`,
      "install the package nftables, or set Orchestrator's option raft_firewall: false",
    );
  return firewall.kind === 'wanted' && !firewall.isOpen
    ? sayOfPort('pass', 'closed to other users', 'the agent could not connect to it')
    : unguarded(
        'the rules are not loaded',
        `systemctl restart --no-block ${firewallPaths.unit} # the agent tries that every minute`,
      );
};

const checkTls = ({ certificate, verifies, logins }: Tls, now: number): CheckVerdict => {
  const [, until] = certificate.valid;
  const found = `HTTPS until ${new Date(until).toISOString()}, logins ${logins ? 'with' : 'without'} TLS`;
  if (now >= until) return sayOfTls('fail', found, 'its certificate has expired');
  if (verifies) return sayOfTls('pass', found, 'it verifies the certificates of other members');
  const because =
    "Orchestrator encrypts but verifies nobody, and replicas check only the issuer: a member's certificate does not name its address";
  const remedy = `give each member a certificate with its IP address: ${docPage('mysql/orchestrator')}`;
  return warn(sayOfTls, found, because, remedy);
};

export const securityVerdicts = ({ tls, firewall }: Observed, now: number): readonly CheckVerdict[] => [
  ...(tls?.loaded === undefined ? [] : [checkTls(tls.loaded, now)]),
  ...(firewall?.kind === 'wanted' || firewall?.kind === 'no-nft' ? [checkRaftPort(firewall)] : []),
];
