/** `agent status`, and the other verbs that show the daemon's overview or its names. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import type { View } from '../../../../src/daemon/http/view-port.ts';
import type { Overview } from '../../../../src/model/overview.ts';
import { drillReport } from '../../../../src/operations/drill/report.ts';
import { startingOverview } from '../../../../src/status/overview/index.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';
import { overviewIn, states } from '../../../support/overview/states.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

const page = 'http://127.0.0.1:8700/';

const routesOf = (overview: Overview, more: Partial<View> = {}) =>
  controlRoutes(
    viewSample({ overview: async () => ({ schema: 'hostkeel/overview/1', ...overview, page }), ...more }),
    controlSample(),
  );

describe('agent status', () => {
  it.each([
    ['healthy', 0, 'pass'],
    ['async-stopped-on-all', 1, 'degraded'],
    ['primary-down', 1, 'fail'],
    ['cut-off', 3, 'unknown'],
  ] as const)('of a cluster that is %s exits %i, as text and as JSON', async (state, code, outcome) => {
    await host.daemon(routesOf(overviewIn(states[state])));
    expect(await host.agent(['status'])).toMatchObject({ code, stdout: expect.stringMatching(/^HOST /) });
    const json = await host.agent(['status', '--format', 'json']);
    expect(json.code).toBe(code);
    expect(JSON.parse(json.stdout)).toMatchObject({
      schema: 'hostkeel/status/1',
      converged: true,
      cluster: { outcome, page },
    });
  });

  it('shows instance ids, stages and vitals only with --verbose', async () => {
    await host.daemon(routesOf(overviewIn()));
    expect((await host.agent(['status'])).stdout).not.toMatch(/i-0a|stages|vitals/);
    expect((await host.agent(['status', '--verbose'])).stdout).toMatch(
      /^HOST .*this host: i-0a.*stages: .*\nvitals:/s,
    );
  });

  it('says what the first cycle is doing', async () => {
    const doing = 'mysql: install package mariadb-server';
    await host.daemon(
      routesOf({ ...startingOverview('orders', 0, undefined), doing }, { snapshot: () => undefined }),
    );
    expect(await host.agent(['status'])).toMatchObject({
      code: 75,
      stdout: expect.stringContaining(`this host is working: ${doing}\n`),
    });
  });

  it('shows the host alone where the daemon gives no overview', async () => {
    const { '/overview': _, ...get } = routesOf(overviewIn()).get;
    await host.daemon({ get });
    expect(await host.agent(['status'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('this host: i-0a'),
    });
  });

  it('goes on watching while no agent runs', async () => {
    const { code, stdout } = await host.agent(['status', '--watch'], AbortSignal.timeout(500));
    expect([code, stdout]).toEqual([0, expect.stringContaining('no agent listens')]);
  });
});

it('text output has host names, and JSON has instance ids', async () => {
  const reasons = [{ because: 'i-0b (10.77.0.12) is paused', remedy: 'agent resume there' }];
  const control = controlSample({ drill: async () => drillReport({ kind: 'refuse', reasons }) });
  await host.daemon(controlRoutes(viewSample({ names: () => ({ 'i-0b': 'orders-2' }) }), control));
  expect((await host.agent(['drill'])).stdout).toContain('orders-2 (10.77.0.12) is paused');
  expect((await host.agent(['peers'])).stdout).toMatch(/^ {2}orders-2 +10\.77\.0\.12 /m);
  expect((await host.agent(['drill', '--format', 'json'])).stdout).toContain('i-0b (10.77.0.12) is paused');
});
