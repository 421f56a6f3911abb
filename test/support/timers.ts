/** The agent's timers on a host. */
import type { Host } from '../../lab/bed/index.ts';

/** Those that are active, by the units that they start. */
export const timersOf = async (host: Host): Promise<readonly string[]> => {
  const listed = await host.run(['systemctl', 'list-timers', '--output=json', 'hostkeel-*']);
  return (JSON.parse(listed) as readonly { activates: string }[]).map(({ activates }) => activates);
};
