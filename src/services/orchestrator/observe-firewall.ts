/** Reads whether raft's port is to be guarded, whether it can be, and whether it is. */
import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import { lastKnown } from '../../model/reading.ts';
import { within } from '../common/observe.ts';
import { serverOptionsOf } from './observe-tls.ts';
import type { Input } from './options.ts';
import { firewallPaths, paths } from './paths.ts';

export type Firewall =
  | { readonly kind: 'unwanted' | 'no-nft' | 'no-user' }
  /** `isOpen`: the agent, which is not Orchestrator's user, could connect to raft's port. */
  | { readonly kind: 'wanted'; readonly isOpen: boolean };

const isWanted = ({ options, config }: Input): boolean =>
  config.cluster.expected !== 1 && (options.raft_firewall ?? serverOptionsOf(config) !== undefined);

/** Undefined on a host that has no rules, and is not to get any. */
export const observeFirewall = async (
  input: Input,
  base: BaseFacts,
  { files, lines }: ServicePorts,
  ctx: CallContext,
): Promise<Firewall | undefined> => {
  const isThere = await files.exists(firewallPaths.rules);
  if (!isWanted(input)) return isThere ? { kind: 'unwanted' } : undefined;
  if (!(await files.exists(firewallPaths.nft))) return { kind: 'no-nft' };
  if (!isThere && (await files.inspect(paths.state)).owner !== paths.user) return { kind: 'no-user' };
  const host = lastKnown(base.identity)?.value.address;
  if (host === undefined) return undefined;
  const question = { host, port: input.options.raft_port, line: '', until: '' };
  const answer = await lines.ask(question, within(ctx, 200)).catch(() => undefined);
  return { kind: 'wanted', isOpen: answer?.kind === 'answer' };
};
