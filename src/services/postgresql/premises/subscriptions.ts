/** Stage `<service>/subscriptions`: the primary makes each subscription's commits wait for a replica. Pure. */

import { someNames } from '../../../lib/some-names.ts';
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { premisesReport } from '../../../protocol/terms/premises-report.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { stagesFor } from '../../common/desired-stage.ts';
import type { Input } from '../options.ts';
import { superuserSql } from '../steps.ts';
import { type Answers, isHasty } from './observe.ts';

/**
 * It changes the row as ALTER SUBSCRIPTION would, and the workers notice that alike. That statement would fire the database's event
 * triggers, and so run an application's functions as a superuser. The commit need not wait: a worker's next one waits for it too.
 */
const statements = [
  'SET synchronous_commit = local',
  'SET lock_timeout = 1000',
  `UPDATE pg_catalog.pg_subscription SET subsynccommit = 'on' WHERE ${isHasty}`,
];

export const subscriptionStages = (
  input: Input,
  facts: Facts,
  { subscriptions }: Pick<Answers, 'subscriptions'>,
): readonly DesiredStage[] => {
  const { service } = input;
  const { broken = [] } = premisesReport.own(facts, service).primaryPremises ?? {};
  const isDue = broken.some(({ name, waived }) => name === 'subscriptions-without-wait' && !waived);
  if (!isDue || subscriptions.length === 0 || serverReport.own(facts, service).readOnly !== false) return [];
  const name = `${service}/subscriptions`;
  const names = someNames(subscriptions.map((one) => `${one.name} in ${one.database}`));
  const step = superuserSql(input, name, 'wait', statements, {
    because: `a failover would lose the rows that a subscription has confirmed (${names})`,
    logged: true,
    event: `${service}: the commits of a subscription now wait for a replica (${names})`,
  });
  return stagesFor(service, name, [step]);
};
