/** `agent renew-lease`: what hostkeel.renew.service runs while the agent restarts. It is no command for people. */

import { openAgent } from '../../daemon/wiring/open.ts';
import { renewalRequesterOf } from '../../daemon/wiring/renewal.ts';
import { systemGate } from '../../guard/gate/system.ts';
import { tmpfsLease } from '../../guard/lease-file/tmpfs.ts';
import { isRenewable, renewForRestart } from '../../guard/restart-renewal.ts';
import { notifier } from '../../host/native/notify.ts';
import { messageOf } from '../../lib/message.ts';
import { defaultTerms } from '../../model/lease.ts';
import type { Command, CommandContext } from '../command.ts';

const renew = async (ctx: CommandContext, ready: () => void): Promise<string> => {
  const file = tmpfsLease(ctx.paths.runtime);
  if (!isRenewable(file.read())) return 'no writable server has a lease';
  // `acts` refuses the configuration of another cluster, whose voters could not renew this server's lease.
  const opened = await openAgent({ ...ctx, acts: true, renews: true });
  const prove = await renewalRequesterOf(opened, ctx.env, ctx.signal);
  const { clock } = opened.adapters;
  const gate = systemGate('renewer', opened.adapters);
  return renewForRestart({ clock, terms: defaultTerms, file, gate, prove, ready }, ctx.signal);
};

export const command: Command = {
  usage: [''],
  about: "Renews the primary's lease while the agent restarts. hostkeel.renew.service runs it.",
  options: [],
  run: async (ctx) => {
    const ready = (): void => void notifier(ctx.env['NOTIFY_SOCKET'])(['READY=1']);
    // The restart goes on without it, and the next agent reports whatever is wrong.
    const because = await renew(ctx, ready).catch(messageOf);
    ready();
    ctx.stdout.write(`agent renew-lease ends: ${because}\n`);
    return 'ok';
  },
};
