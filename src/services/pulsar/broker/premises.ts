/** The premises of survival in a broker's settings and in the policies of namespaces. Pure. */
import type { Premise } from '../../../cluster/reports/pulsar-premises.ts';
import { isFields } from '../../../lib/json.ts';
import type { Settings } from '../../common/options.ts';
import type { Stored } from '../tenants/policies.ts';
import type { BrokerOptions } from './options.ts';

const mostNamed = 3;

const oneCopy = (where: string, remedy: string): Premise => ({
  kind: 'copies',
  isBroken: true,
  summary: `messages are acknowledged with one copy ${where}`,
  because: `messages are acknowledged with one copy ${where}, so the newest may be on one host only`,
  remedy,
});

/** With a `write_quorum` of 1, the count of the ledgers' copies says so. */
const optionPremises = ({ ack_quorum, write_quorum }: BrokerOptions): readonly Premise[] =>
  ack_quorum < 2 && write_quorum > 1 ? [oneCopy('by default', 'set ack_quorum of the broker to 2')] : [];

const namespacePremises = (stored: Stored): readonly Premise[] => {
  const names = [...stored].flatMap(([name, policies]) => {
    const persistence = isFields(policies) ? policies['persistence'] : undefined;
    return isFields(persistence) && persistence['bookkeeperAckQuorum'] === 1 ? [name] : [];
  });
  const [first] = names;
  if (first === undefined) return [];
  return [
    oneCopy(
      `in ${names.slice(0, mostNamed).join(', ')}${names.length > mostNamed ? ' and more' : ''}`,
      `pulsar-admin namespaces remove-persistence ${first} && pulsar-admin namespaces unload ${first}`,
    ),
  ];
};

/** With these, writes stop unless certain bookies are left. The agents count all bookies alike. */
const placementPremises = (settings: Settings): readonly Premise[] =>
  ['bookkeeperClientIsolationGroups', 'bookkeeperClientEnforceMinNumRacksPerWriteQuorum']
    .filter((name) => !/^(false|)$/i.test(String(settings[name] ?? '')))
    .map((name) => ({
      kind: 'placement',
      isBroken: true,
      summary: `${name} may leave too few bookies`,
      because: `the broker's setting ${name} limits the bookies that a ledger may use, and the agents cannot tell whether one is to spare`,
      remedy: `take ${name} out of the broker's settings, or see to a spare bookie in each group or rack yourself`,
    }));

export const configuredPremises = (options: BrokerOptions, stored: Stored): readonly Premise[] => [
  ...optionPremises(options),
  ...namespacePremises(stored),
  ...placementPremises(options.settings),
];
