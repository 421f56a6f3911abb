/**
 * Protects the listeners against DNS rebinding. A web site can point its own name at a forwarded port, or at a member that the
 * browser reaches. Such a site's requests carry that name in `Host`.
 */
import { hostname } from 'node:os';

/** An IP address, or a name that the public DNS does not have. EC2's private names end in `.internal`. */
const ofNoSite = /^(\d{1,3}(\.\d{1,3}){3}|\[[0-9a-f:.]+\]|[\w-]*|[\w.-]+\.(localhost|internal))$/;

/**
 * Any port is allowed, because a forwarding may use any. The checks of AWS's balancers name an IP address, and HAProxy's send no
 * `Host`.
 */
export const isOwnName = (host = ''): boolean => {
  const name = host.toLowerCase().replace(/\.?(:\d{1,5})?$/, '');
  return ofNoSite.test(name) || name === hostname().toLowerCase();
};
