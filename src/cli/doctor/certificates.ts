/** Reports the check `tls` of each database that has the operator's own certificates. */
import { valueAt } from '../../config/path.ts';
import type { AgentConfig } from '../../model/config.ts';
import { docPage } from '../../model/remedies.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { Probe } from './doctor.ts';

type Check = (
  service: string,
  signal: AbortSignal,
) => Promise<readonly Pick<Verdict, 'check' | 'outcome' | 'found' | 'because'>[]>;

export const certificateProbes = (
  { services }: Pick<AgentConfig, 'services'>,
  check: Check,
): readonly Probe[] =>
  Object.entries(services)
    .filter(([, { profile }]) => profile === 'mysql' || profile === 'postgresql')
    .filter(([, { options }]) => (valueAt(options, ['tls', 'certificates']) ?? 'own') !== 'own')
    .map(([name, { profile }]) => ({
      subject: `certificates of ${name}`,
      needs: [],
      ask: async (signal) => {
        const verdict = (await check(name, signal)).find((one) => one.check === 'tls');
        if (verdict?.outcome === 'pass') return { outcome: 'ok', found: verdict.found };
        return verdict === undefined
          ? { outcome: 'warn', found: 'not checked: TLS is not in use', remedy: `agent check ${name}` }
          : {
              outcome: 'warn',
              found: verdict.because,
              remedy: `see ${profile === 'mysql' ? docPage('mysql/tls') : docPage('postgresql/tls')}`,
            };
      },
    }));
