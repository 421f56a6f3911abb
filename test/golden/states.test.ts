import { describe, it } from 'vitest';
import { plain } from '../../src/lib/style.ts';
import { exitCodes } from '../../src/model/errors.ts';
import type { Overview } from '../../src/model/overview.ts';
import { failoverVerdict, overviewSamples } from '../../src/status/overview/health.ts';
import { checkExit, checkReport } from '../../src/status/reports/check.ts';
import { metricsText } from '../../src/status/reports/metrics.ts';
import { statusOverviewText } from '../../src/status/reports/status-text.ts';
import { pulsarOverview } from '../support/overview/pulsar.ts';
import { ailing, overviews } from '../support/overview/states.ts';
import { expectGolden } from './golden.ts';

const status = (overview: Overview): string =>
  statusOverviewText(
    { schema: 'hostkeel/overview/1', ...overview, page: 'http://127.0.0.1:8700/' },
    undefined,
    plain,
  );

const metrics = (overview: Overview): string =>
  metricsText(overviewSamples(overview)).replaceAll(/^#.*\n/gm, '');

const check = (overview: Overview): string => {
  const verdict = failoverVerdict('mysql', overview, 0);
  return `check mysql/failover: ${verdict.outcome}, exit ${exitCodes[checkExit(checkReport([verdict]))].code}\n`;
};

const expectState = (name: string, overview: Overview, more: string): void =>
  expectGolden(
    `states/${name}`,
    exitCodes[checkExit(overview)].code,
    'txt',
    `${status(overview)}\n${more}${metrics(overview)}`,
  );

describe('status, its exit code, the check and the metrics are those of the golden files:', () => {
  it.each(overviews())('MySQL, %s', (name, overview) => expectState(name, overview, check(overview)));

  const storage = (outcome: string) => ailing('storage', outcome, 'quorum', 'broker');
  const hangs = { checks: [ailing('health', 'fail', 'write', 'broker'), storage('fail')] };
  const lost = { down: true, checks: [ailing('process', 'fail', 'process', 'zookeeper')] } as const;
  const untold = { checks: [ailing('health', 'unknown', 'write', 'broker')] };
  const uncounted = { checks: [storage('unknown')] };
  const stalled = { checks: [ailing('store', 'fail', 'write', 'bookkeeper')] };
  const orphaned = { checks: [{ ...ailing('namespaces', 'fail', 'quorum', 'broker'), parts: ['shop/eu'] }] };
  it.each([
    ['healthy', pulsarOverview()],
    ['one-broker', pulsarOverview({ 'i-2': { noBroker: true }, 'i-3': { noBroker: true } })],
    ['broker-untold', pulsarOverview({ 'i-2': untold, 'i-3': { noBroker: true } })],
    ['storage-untold', pulsarOverview({ 'i-1': uncounted, 'i-2': uncounted, 'i-3': uncounted })],
    ['lost-host', pulsarOverview({ 'i-1': { checks: [storage('degraded')] }, 'i-3': 'silent' })],
    ['no-quorum', pulsarOverview({ 'i-1': { down: true }, 'i-2': lost, 'i-3': lost })],
    ['no-storage', pulsarOverview({ 'i-1': hangs, 'i-2': hangs, 'i-3': hangs })],
    ['stalled-journal', pulsarOverview({ 'i-3': stalled })],
    ['lost-policies', pulsarOverview({ 'i-1': orphaned, 'i-2': orphaned, 'i-3': orphaned })],
    ['cut-off', pulsarOverview({ 'i-1': { down: true }, 'i-2': 'silent', 'i-3': 'silent' })],
  ])('Pulsar, %s', (name, overview) => expectState(`pulsar-${name}`, overview, ''));
});
