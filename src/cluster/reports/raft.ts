/** What an agent publishes about its Orchestrator. Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';
export const raftReport = declareReport('Orchestrator', {
  token: field.text('names the running process, as its recoveries do'),
  orphans: field.list('the UIDs of recoveries whose process has ended'),
  admitsLaunching: field.flag(
    'always set: a new host can become a voter before its Auto Scaling group has it in service',
  ),
  vetoesSwitchover: field.flag('its configuration forbids a switchover while the cluster is paused'),
  https: field.boolean('the running process serves its API with TLS'),
  raft: z
    .object({
      known: z.boolean(),
      because: z.string(),
      state: z.string(),
      leader: z.string(),
      quorum: z.boolean(),
      peers: z.array(z.string()),
    })
    .partial()
    .describe('raft as this node sees it, or `because` if it is not `known`'),
});
