/** What the successor rule reads of a simulated server, and how its decisions change the server's report. Pure. */
import type { JsonObject } from '../../model/json.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { unionOf } from '../lossless/testimony.ts';
import type { RoleDecision, RoleInput } from '../role/types.ts';
import type { publishedIn } from '../role/voters.ts';

type Told = ReturnType<typeof publishedIn>;

/** An agent of an older release has no report, and takes no part in the rule. */
export const durabilityOf = (
  { durability: report }: Told,
  { closedEpochs }: PeerStatus,
): Pick<RoleInput, 'durability'> =>
  report === undefined
    ? {}
    : {
        durability: {
          option: report.wanted,
          report,
          released: closedEpochs,
        },
      };

/** The server once it has applied its relay log. */
export const applied = ({ executed, durability }: Told): JsonObject => ({
  executed: unionOf(executed, durability?.received?.gtids),
});

/** The change to what the server's agent publishes. `toldBy`: what another agent does. Undefined for other decisions. */
export const durableEffect = (
  told: Told,
  decision: RoleDecision,
  toldBy: (instance: string) => Told,
): JsonObject | undefined => {
  const { durability: report } = told;
  if (report === undefined) return undefined;
  switch (decision.kind) {
    case 'disconnect':
      return { durability: { ...report, fenced: decision.epoch } };
    case 'require-acks':
      return { durability: { ...report, commits: 'lossless' } };
    case 'drain': {
      // The hook holds Orchestrator back until each replica has applied its relay log, so that is one step here.
      const received = { gtids: '', ...report.received, epoch: decision.epoch, final: true };
      return { ...applied(told), durability: { ...report, received } };
    }
    case 'fetch':
      return { executed: unionOf(told.executed, toldBy(decision.from.instance).executed) };
    default:
      return undefined;
  }
};
