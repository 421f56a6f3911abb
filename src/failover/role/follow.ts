/** Makes this server a replica when another server holds the highest epoch and has opened it. Pure. */
import type { WriterEntry } from '../../model/roles.ts';
import { addressOf } from './address.ts';
import { untoldData } from './adopted.ts';
import { type RoleDecision, type RoleInput, wait } from './types.ts';
import { peerOf, publishedBy } from './voters.ts';

export const decideFollower = (input: RoleInput, top: WriterEntry): RoleDecision => {
  const { holder, epoch } = top;
  if (holder.instance === input.self.instance) {
    return {
      kind: 'refuse',
      exit: 'refused',
      because: `epoch ${epoch} was opened on this instance by the data ${holder.server}, and here is ${input.self.server}`,
      remedy:
        'put the data directory of the writer back, or promote a server that has the data: agent promote --writer-gone',
    };
  }
  const untold = untoldData(input, [input.self]);
  if (untold !== undefined) return untold;
  const address = addressOf(input, holder.instance);
  if (address === undefined) {
    return wait('the address of the writer is known', [holder.instance], `it holds epoch ${epoch}`);
  }
  if (!input.local.reachable) {
    return {
      kind: 'admit',
      because: `epoch ${epoch} was opened by ${holder.instance}: this server follows it`,
    };
  }
  const published = publishedBy(peerOf(input, holder.instance), input.service);
  const executed = published.server === holder.server ? published.executed : undefined;
  return { kind: 'follow', epoch, writer: holder, address, ...(executed === undefined ? {} : { executed }) };
};
