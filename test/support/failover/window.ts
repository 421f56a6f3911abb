/** Gives the hosts of a MySQL or MariaDB cluster a maintenance window. */
import type { Host } from '../../../lab/bed/index.ts';

export const hourMs = 3_600_000;

/** `Sun:03:00`. */
const edge = (ms: number): string => new Date(ms).toUTCString().replace(/,.* (\d\d:\d\d):.*/, ':$1');

/** It lasts an hour from `opens`, Unix ms. `more`: other options that come with it. */
export const setWindow = async (hosts: readonly Host[], opens: number, more: object = {}): Promise<void> => {
  const options = { maintenance_window: `${edge(opens)}-${edge(opens + hourMs)}`, ...more };
  for (const host of hosts) {
    await host.writeFile(
      '/etc/hostkeel/conf.d/window.yaml',
      JSON.stringify({ services: { mysql: { options } } }),
    );
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
};
