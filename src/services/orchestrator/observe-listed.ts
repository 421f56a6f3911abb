/** Reads the raft nodes from this host's configuration file: the peers that Orchestrator would use if started now. */
import type { Files } from '../../host/files/port.ts';
import { messageOf } from '../../lib/message.ts';
import { known, type Reading, unknown } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';
import { paths } from './paths.ts';

/** `RaftNodes` of the file's text; undefined when it is not a configuration with raft. */
const nodesOf = (text: string): readonly string[] | undefined => {
  const config: unknown = JSON.parse(text);
  if (typeof config !== 'object' || config === null) return undefined;
  const { RaftEnabled: raft, RaftNodes: nodes } = config as { readonly [key: string]: unknown };
  return raft === true && Array.isArray(nodes) && nodes.every((node) => typeof node === 'string')
    ? nodes
    : undefined;
};

/** `address:port` of each node. Known and undefined: there is no configuration with raft. Never throws. */
export const observeListed = async (
  files: Pick<Files, 'read'>,
  at: Instant,
): Promise<Reading<readonly string[] | undefined>> => {
  try {
    const text = await files.read(paths.config);
    return known(text === undefined ? undefined : nodesOf(text), at);
  } catch (error) {
    return unknown(`${paths.config}: ${messageOf(error)}`);
  }
};
