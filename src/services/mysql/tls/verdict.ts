/** The check `tls`: the server's certificate, and how far a change has come. Pure. */
import { docPage } from '../../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { isRotating, type TlsState } from './state.ts';

const say = defineCheck('tls', 'self', 'a certificate that is not about to expire', 'that clients verify it');

const warningMs = 14 * 86_400_000;

const progressOf = (tls: TlsState): string => {
  const { mode, own } = tls;
  if (own.leaves) return 'TLS ends with a restart, once no member uses it';
  if (own.serves.length === 0) return 'the server offers TLS from its next start';
  if (own.verifies === 'none') return 'members verify each other once all servers offer TLS';
  if ((own.replicates ?? own.verifies) !== own.verifies)
    return 'replication changes over in its turn, once it has no lag';
  if (tls.problem === undefined && isRotating(tls))
    return 'the authority changes once the members and their Orchestrators trust the new one';
  if (own.requires) return 'clients must use TLS';
  return mode === 'require' ? 'TLS is required once all members use it' : 'clients may use TLS';
};

/** It never fails: neither a restart nor a new host would mend a certificate. */
export const tlsVerdicts = (tls: TlsState | undefined, now: number): readonly CheckVerdict[] => {
  if (tls === undefined) return [];
  const {
    problem,
    written: { certificate },
    loaded,
  } = tls;
  const flaw =
    problem === undefined || problem.until !== undefined
      ? undefined
      : `${problem.because}: ${problem.remedy}`;
  if (certificate === undefined)
    return [say(flaw ? 'degraded' : 'pass', 'no certificate', flaw ?? progressOf(tls))];
  const [from, end] = certificate.valid;
  const until = loaded?.until ?? end;
  const isDue = until - now < Math.min(warningMs, (end - from) / 6);
  const found = `${until > now ? 'valid until' : 'expired at'} ${new Date(until).toISOString()}`;
  const because =
    flaw ??
    (isDue
      ? `replicas cannot connect to a server whose certificate has expired: renew it (${docPage('mysql/tls')})`
      : undefined);
  const measure = {
    name: 'certificate_expiry_timestamp_seconds',
    help: "When the server's certificate expires.",
    value: Math.floor(until / 1_000),
  };
  const progress = progressOf(tls);
  // The table of checks gives no reason for one that passes.
  const verdict = because ? say('degraded', found, because) : say('pass', `${found}; ${progress}`, progress);
  return [{ ...verdict, measure }];
};
