/**
 * Protects the listeners against DNS rebinding. A web site can point its own name at a forwarded port, or at a member that the
 * browser reaches. Such a site's requests carry that name in `Host`.
 */
import { hostname } from 'node:os';
import type { Answer, Route, RouteRequest, Routes } from './server.ts';

/** An IP address, or a name that the public DNS does not have. EC2's private names end in `.internal`. */
const ofNoSite = /^(\d{1,3}(\.\d{1,3}){3}|\[[0-9a-f:.]+\]|[\w-]*|[\w.-]+\.(localhost|internal))$/;

/** Any port is allowed, because a forwarding may use any. */
const isOwn = (host = ''): boolean => {
  const name = host.toLowerCase().replace(/\.?(:\d{1,5})?$/, '');
  return ofNoSite.test(name) || name === hostname().toLowerCase();
};

/** A script can change these headers, but cannot remove `Accept-Language`. */
export const isBrowser = ({ header }: RouteRequest): boolean =>
  header('accept-language') !== undefined || header('user-agent')?.startsWith('Mozilla/') === true;

const refusal: Answer = {
  status: 403,
  body: "the header Host has a name that is not this host's. Remedy: ask at localhost or at an IP address; let a proxy send Host: localhost.\n",
};

/** Refuses requests for a foreign host name. `applies`: to which callers. */
export const onlyAtOwnNames = (
  routes: Routes['get'],
  applies: (ask: RouteRequest) => boolean = () => true,
): Routes['get'] => {
  const guarded =
    (route: Route): Route =>
    (ask) =>
      applies(ask) && !isOwn(ask.header('host')) ? refusal : route(ask);
  return Object.fromEntries(Object.entries(routes).map(([path, route]) => [path, guarded(route)]));
};
