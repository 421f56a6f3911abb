/** The proxy's health checks: they go through it as a client would, and around it to tell whose fault a failure is. */

import type { Check } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { timed } from '../../common/check-verdict.ts';
import { processVerdict } from '../../common/verdicts.ts';
import { versionsVerdict } from '../../common/versions.ts';
import { deniedBecause } from '../broker/token.ts';
import { checkSettings } from '../java/settings.ts';
import { proxyReport } from '../reports.ts';
import { evaluateZookeeper } from '../zookeeper/verdict-reach.ts';
import { askWeb, observeProxy, ownRoutes, type ProxyContext, routesThrough, tryDirectly } from './observe.ts';
import { type Observed, openPortsOf, type Route, type Tried } from './observed.ts';
import type { ProxyOptions } from './options.ts';
import { keysIn, placesOf, unitName } from './places.ts';
import {
  type AskedProxy,
  evaluateProxies,
  evaluateRoutes,
  evaluateWeb,
  failingBrokers,
  noBroker,
} from './verdicts.ts';

const withDirect = async (
  context: ProxyContext,
  observed: Observed,
  routes: readonly Route[],
): Promise<Tried> => ({
  routes,
  direct: routes.every(({ message }) => message.kind === 'done')
    ? new Map()
    : await tryDirectly(context, observed),
});

const causeOf = ({ brokers }: Observed, tried: Tried): string | undefined =>
  noBroker(brokers) ?? (failingBrokers(tried).join('; ') || undefined);

export const check: Check<ProxyOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const context = { input, base, ports, ctx };
    const observed = await observeProxy(context);
    const [routes, web, settings] = await Promise.all([
      ownRoutes(context, observed),
      askWeb(context, observed, '/admin/v2/brokers/version'),
      checkSettings(ports.files, placesOf(input.options), keysIn, input.options.settings),
    ]);
    const tried = await withDirect(context, observed, routes);
    const denied = deniedBecause(base);
    return [
      processVerdict(observed.unit, unitName),
      evaluateRoutes('lookup', observed.brokers, tried, denied),
      evaluateRoutes('message', observed.brokers, tried, denied),
      evaluateWeb(web, causeOf(observed, tried), denied),
      ...(observed.zookeeper === undefined ? [] : [evaluateZookeeper(observed.zookeeper)]),
      versionsVerdict(input.service, base, observed.version),
      ...settings,
    ];
  });

/** The proxies that this host knows of: its own, and those that other agents report. */
const proxiesOf = ({ input, base }: ProxyContext, observed: Observed) => {
  const { unit } = observed;
  const host = lastKnown(base.identity)?.value.address;
  const own =
    host !== undefined && unit.kind === 'known' && unit.value.load === 'loaded'
      ? [{ host, open: openPortsOf(observed), isDown: unit.value.active !== 'active' }]
      : [];
  const others = base.peers.flatMap(({ address, status }) => {
    const { port, tlsPort, runs } = proxyReport.anyAge(status, input.service);
    return (port ?? tlsPort) === undefined
      ? []
      : [{ host: address, open: { port, tlsPort }, isDown: runs === false }];
  });
  return [...own, ...others];
};

/** Tries every proxy from this host. One that is healthy on its own host may still be unreachable. */
export const cluster: Check<ProxyOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const context = { input, base, ports, ctx };
    const observed = await observeProxy(context);
    const asked = proxiesOf(context, observed).map(
      async ({ host, open, isDown }): Promise<AskedProxy> => ({
        host,
        isDown,
        routes: await routesThrough(context, observed, host, open),
      }),
    );
    const proxies = await Promise.all(asked);
    const tried = await withDirect(
      context,
      observed,
      proxies.flatMap(({ routes }) => routes),
    );
    const denial = observed.brokers.kind === 'barred' ? `the brokers: ${deniedBecause(base)}` : undefined;
    return [evaluateProxies(proxies, denial ?? causeOf(observed, tried))];
  });
