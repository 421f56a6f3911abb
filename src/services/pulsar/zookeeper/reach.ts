/** Observes ZooKeeper on behalf of another service: which servers are serving, and the content of the wanted znodes. */

import type { Lines } from '../../../host/tcp/port.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { quorumOf } from '../../../protocol/record/digest.ts';
import { type CommandReply, commandRequest, readSrvr, type Srvr } from './four-letter-commands.ts';
import { nameOfServer, type Server } from './servers.ts';
import { askZnodes, readZnodes, type ZnodePaths, type Znodes } from './znodes.ts';

/**
 * Timeout for each request, ms. There are up to three in a row, and observing a service for a plan may take 2 s in all. A check
 * waits longer, so that it does not report a busy server as not serving.
 */
const questionMs = { plan: 600, check: 1_500 };
export type Purpose = keyof typeof questionMs;
/** How many servers are tried. If one answers commands but not znode reads, the others may still be fine. */
const triedForTree = 2;
const maxBytes = 4 * 1024 * 1024;

export interface Reached {
  /** The znodes that were read; absent if no server returned them. */
  readonly nodes?: Znodes;
  /** The server that returned them. */
  readonly from?: Server;
  /** Why each failing server does not serve: "10.0.0.1:2181: refused". */
  readonly problems: readonly string[];
  /** So many are certainly down that the rest are no quorum. A server unreachable from here may still serve others. */
  readonly lost?: true;
}

/** A server that answers must be in a quorum. It may be standalone only if it is the only server. */
const problemOf = (reply: CommandReply<Srvr>, count: number): string | undefined => {
  switch (reply.kind) {
    case 'said':
      return reply.value.mode === 'standalone' && count > 1
        ? 'it runs standalone, outside its ensemble'
        : undefined;
    case 'not-serving':
      return 'it has no quorum';
    case 'half-open':
      return 'its process does not answer';
    case 'strange':
      return 'it is not ZooKeeper';
    case 'not-listed':
      return 'srvr is not in its 4lw.commands.whitelist';
    case 'unreachable':
      return reply.because;
    case 'refused':
      return 'nothing listens';
  }
};

const isSure = ({ kind }: CommandReply<Srvr>): boolean =>
  kind === 'said' || kind === 'not-serving' || kind === 'refused' || kind === 'strange';

/** Reads znodes whose names come from an earlier read. Undefined if the server does not return them. */
export type ReadMore = (paths: Partial<ZnodePaths>) => Promise<Znodes | undefined>;

export const readMore =
  (lines: Lines, { from }: Pick<Reached, 'from'>, ctx: CallContext): ReadMore =>
  async (some) => {
    const paths = { data: [], children: [], ...some };
    if (paths.data.length + paths.children.length === 0) return { data: {}, children: {} };
    if (from === undefined) return undefined;
    const brief = capped(ctx, questionMs.check);
    const answer = readZnodes(await lines.ask({ ...from, ...askZnodes(paths), maxBytes }, brief), paths);
    return answer.kind === 'read' ? answer.nodes : undefined;
  };

/**
 * Finds a serving server and reads the znodes there. Serving proves a quorum; a port that merely answers does not. Never
 * throws, unless the caller aborts.
 */
export const reach = async (
  lines: Lines,
  servers: readonly Server[],
  paths: ZnodePaths,
  ctx: CallContext,
  purpose: Purpose = 'plan',
): Promise<Reached> => {
  const brief = capped(ctx, questionMs[purpose]);
  const answers = await Promise.all(
    servers.map(async (server) => {
      const reply = readSrvr(await lines.ask({ ...server, ...commandRequest('srvr') }, brief));
      return { server, problem: problemOf(reply, servers.length), sure: isSure(reply) };
    }),
  );
  const problems = answers.flatMap(({ server, problem }) =>
    problem === undefined ? [] : [`${nameOfServer(server)}: ${problem}`],
  );
  const serving = answers.filter(({ problem }) => problem === undefined);
  if (serving.length === 0) {
    const others = answers.filter(({ sure }) => !sure).length;
    const isLost = servers.length > 0 && others < quorumOf(servers.length);
    return { problems, ...(isLost ? { lost: true } : {}) };
  }
  for (const { server } of serving.slice(0, triedForTree)) {
    const answer = readZnodes(await lines.ask({ ...server, ...askZnodes(paths), maxBytes }, brief), paths);
    if (answer.kind === 'read') return { nodes: answer.nodes, from: server, problems };
    problems.push(`${nameOfServer(server)}: ${answer.because}`);
  }
  return { problems };
};
