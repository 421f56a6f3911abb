/** Shows what the checks of every host foresee, as warnings. Pure. */
import { forecastWarnings } from '../../model/forecast.ts';
import type { Warning } from '../../model/overview.ts';
import { type Host, type OverviewInput, onHost } from './input.ts';

export const forecastsOn = (host: Host, { details, here }: OverviewInput): readonly Warning[] => {
  const forecasts = host.self ? details.verdicts.flatMap(forecastWarnings) : host.status?.reasons?.forecasts;
  return (forecasts ?? []).map(({ because, remedy = 'agent check # the remedy was too long to send' }) => ({
    kind: 'limits',
    instance: host.member.id,
    because: here?.alone ? because : `${host.name}: ${because}`,
    remedy: onHost(remedy, host),
  }));
};
