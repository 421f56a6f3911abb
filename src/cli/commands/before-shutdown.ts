/**
 * `agent before-shutdown`: what hostkeel.shutdown.service runs when the host shuts down, and with `--server` what a
 * replica's unit runs before it stops. It is no command for people.
 */

import { isFields } from '../../lib/json.ts';
import { type Command, flag, optionFlag } from '../command.ts';
import { askIfRunning } from './daemon-client.ts';

/** More than the daemon takes, and less than the units' TimeoutStopSec=; ms. */
const deadlinesMs = { host: 55_000, server: 18_000 };

export const command: Command = {
  usage: ['[--server]'],
  about:
    'Switches over to another host if this one is the primary, and takes a replica out of the in-sync set.\n' +
    'hostkeel.shutdown.service runs it.',
  options: [flag('server', 'only the database server stops, so nothing is switched over')],
  run: async (ctx) => {
    const isServer = optionFlag(ctx.options, 'server');
    const body = isServer
      ? await askIfRunning(ctx, 'POST', '/before-stop', { deadlineMs: deadlinesMs.server })
      : await askIfRunning(ctx, 'POST', '/before-shutdown', { deadlineMs: deadlinesMs.host });
    const what = isServer ? 'the server stops' : 'the shutdown goes on';
    ctx.stdout.write(`${what}: ${isFields(body) ? body['because'] : 'no agent runs'}\n`);
    return 'ok';
  },
};
