/** Finds what HAProxy could not bind, before it is asked to: while it tries, its old worker refuses clients. */
import type { Files } from '../../host/files/port.ts';
import { reloadAgent } from '../../model/remedies.ts';
import { bindOf, type RouterOptions } from './options.ts';

export interface Obstacle {
  readonly because: string;
  readonly remedy: string;
}

/** As /proc/net/tcp writes it on a little-endian machine. */
const hexOf = (address: string): string =>
  Buffer.from(address.split('.').map(Number).toReversed()).toString('hex').toUpperCase();

const ownPorts = ({ primary_port, replica_port, health_port }: RouterOptions) => ({
  primary_port,
  replica_port,
  health_port,
});

/** Why HAProxy's user could not bind these ports; undefined if it can, or the kernel's tables cannot be read. */
export const bindObstacle = async (
  options: RouterOptions,
  files: Pick<Files, 'read'>,
  ports: { readonly [key: string]: number } = ownPorts(options),
): Promise<Obstacle | undefined> => {
  const paths = ['/proc/self/net/fib_trie', '/proc/self/net/tcp', '/etc/passwd'];
  const [routes, sockets = '', users = ''] = await Promise.all(
    paths.map((path) => files.read(path).catch(() => undefined)),
  );
  const bind = bindOf(options);
  const own = [...(routes ?? '').matchAll(/([\d.]+)\n(?:\s+\/.*\n)*?\s+\/32 host LOCAL/g)].map(
    ([, address]) => address,
  );
  if (own.length > 0 && bind !== '0.0.0.0' && !bind.startsWith('127.') && !own.includes(bind))
    return {
      because: `bind: ${bind} is not an address of this host`,
      remedy: `write 0.0.0.0 or 127.0.0.1, then run ${reloadAgent}`,
    };
  const haproxy = /^haproxy:[^:]*:(\d+):/m.exec(users)?.[1];
  const taken = sockets.split('\n').flatMap((line) => {
    const [, local = '', , state, , , , uid] = line.trim().split(/\s+/);
    const [address = '', port = ''] = local.split(':');
    const overlaps = bind === '0.0.0.0' || ['00000000', hexOf(bind)].includes(address);
    return state === '0A' && uid !== haproxy && overlaps ? [Number.parseInt(port, 16)] : [];
  });
  const clash = Object.entries(ports).find(([, port]) => taken.includes(port));
  return (
    clash && {
      because: `${clash[0]}: another program listens on port ${clash[1]}`,
      remedy: `choose another port, or stop that program (ss -ltnp names it); then run ${reloadAgent}`,
    }
  );
};
