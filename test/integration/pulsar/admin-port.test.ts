/** The rules for a bookie's admin port, in a network namespace of their own. */
import { expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { must } from '../../../lab/bed/run.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { nft } from '../../../src/services/common/firewall.ts';
import { firewallOf } from '../../../src/services/pulsar/bookkeeper/desired-firewall.ts';

/** The kernel accepts for the listener while it waits for the script. */
const listener = `require('net').createServer().listen(8000, '127.0.0.1', () =>
  process.exit(require('child_process').spawnSync('sh', ['-ec', process.argv[1]], { stdio: 'inherit' }).status))`;
const knock = `for user in root daemon nobody; do
  setpriv --reuid=$user bash -c ': </dev/tcp/127.0.0.1/8000' 2>/dev/null && printf '%s ' $user; done; echo`;

it('admits only root and the users of http_users', async () => {
  await ensurePackages(['nftables', 'iproute2']);
  const { files } = firewallOf({ http_port: 8_000, http_users: ['daemon'] }, '');
  const inside = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', '-', process.execPath];
  const argv = [...inside, '-e', listener, `${knock}; cat | ${nft} -f -; ${knock}`];
  expect(await must(argv, { input: reveal(files[0]?.content ?? []) })).toMatch(
    /^root daemon nobody \nroot daemon\s*$/,
  );
}, 120_000);
