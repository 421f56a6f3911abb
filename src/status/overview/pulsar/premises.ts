/** The settings, policies and subscriptions with which the loss of a host would do harm, although all servers run. Pure. */
import { brokerPremisesReport, type Premise } from '../../../cluster/reports/pulsar-premises.ts';
import { counted } from '../../../lib/style.ts';
import type { Warning } from '../../../model/overview.ts';
import { openLedgersIn } from './copies.ts';
import { checksOf, type PulsarServer } from './servers.ts';

/** Only a ledger shows the policy of a single topic, or one that has changed since the ledger was opened. */
const ledgerPremises = (bookies: readonly PulsarServer[]): readonly Premise[] => {
  const weak = openLedgersIn(bookies, 'weak');
  if (weak === undefined) return [];
  const ledgers = counted(weak.ledgers, 'open ledger acknowledges', 'open ledgers acknowledge');
  return [
    {
      kind: 'copies',
      isBroken: true,
      summary: `${ledgers} messages with one copy`,
      because: `${ledgers} messages with one copy${weak.topic === undefined ? '' : `, as in ${weak.topic}`}`,
      remedy:
        'give the topic an ack quorum of 2 (pulsar-admin topicPolicies set-persistence), then: pulsar-admin topics unload TOPIC',
    },
  ];
};

const reportedBy = ({ host, service }: PulsarServer): readonly Premise[] =>
  brokerPremisesReport.anyAge(host.status, service).premises;

/** A degraded check is a problem, and needs no warning. */
const isProblem = (broker: PulsarServer, { kind }: Premise): boolean =>
  checksOf(broker)?.some(({ check }) => check === kind) === true;

/** `broken`: clauses for the sentence of the status. */
export const premisesOf = (
  bookies: readonly PulsarServer[],
  brokers: readonly PulsarServer[],
): { readonly broken: readonly string[]; readonly warnings: readonly Warning[] } => {
  const reported = brokers.flatMap(reportedBy);
  // The brokers name the cause of such ledgers.
  const ofLedgers = reported.some(({ kind }) => kind === 'copies') ? [] : ledgerPremises(bookies);
  const warned = brokers.flatMap((broker) => reportedBy(broker).filter((one) => !isProblem(broker, one)));
  const remedies = new Map([...warned, ...ofLedgers].map(({ because, remedy }) => [because, remedy]));
  const broken = [...reported, ...ofLedgers].filter(({ isBroken }) => isBroken);
  return {
    broken: [...new Set(broken.map(({ summary }) => summary))],
    warnings: [...remedies].map(([because, remedy]) => ({ kind: 'limits', because, remedy })),
  };
};
