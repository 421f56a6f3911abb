import { describe, expect, it } from 'vitest';
import { plain } from '../../src/lib/style.ts';
import { exitCodes } from '../../src/model/errors.ts';
import { overviewSamples } from '../../src/status/overview/health.ts';
import { checkExit } from '../../src/status/reports/check.ts';
import { metricsText } from '../../src/status/reports/metrics.ts';
import { statusOverviewText } from '../../src/status/reports/status-text.ts';
import { serviceOverviews } from '../support/overview/services.ts';
import { expectGolden } from './golden.ts';

describe('status of services, its exit code and the metrics are those of the golden files:', () => {
  it.each(serviceOverviews())('%s', (name, overview) => {
    const report = { schema: 'hostkeel/overview/1', ...overview, page: 'http://127.0.0.1:8700/' } as const;
    const metrics = metricsText(overviewSamples(overview)).replaceAll(/^#.*\n/gm, '');
    const text = `${statusOverviewText(report, undefined, plain)}\n${metrics}`;
    expectGolden(`states/services-${name}`, exitCodes[checkExit(overview)].code, 'txt', text);
    expect(overview.outcome === 'pass').toBe(['healthy', 'data-kept'].includes(name));
  });
});
