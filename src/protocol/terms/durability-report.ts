/** What an agent publishes about its server's part in durable commits. Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';

const mode = z.enum(['lossless', 'semi-sync', 'async']);

export const durabilityShape = z.object({
  wanted: mode.describe("what this host's configuration asks for"),
  capable: field.boolean(
    'the server can wait for acknowledgements and send them; MySQL needs its plugins for that',
  ),
  commits: mode.describe(
    'what the server would do with a commit now; `semi-sync` that has fallen back is `async`',
  ),
  acknowledges: field.boolean('its receiver is connected, and acknowledges what it gets'),
  stalled: field.boolean("a client's commit has been waiting for an acknowledgement for some seconds"),
  witness: z
    .object({ epoch: z.number(), voters: z.number() })
    .exactOptional()
    .describe(
      "it holds every commit that it acknowledged in this epoch; `voters` is the list in force when it last had all of the primary's transactions",
    ),
  received: z
    .object({ epoch: z.number(), gtids: z.string(), final: z.boolean() })
    .exactOptional()
    .describe(
      "what it received in this epoch, applied or not; `final` if it receives no more from that epoch's primary",
    ),
  abstains: z
    .number()
    .exactOptional()
    .describe(
      'a former primary that has not replicated since has acknowledged nothing in this epoch, the newest activated one',
    ),
  fenced: z
    .number()
    .exactOptional()
    .describe('it held this epoch, is read-only, and its clients were disconnected after that'),
  fencedWith: z
    .string()
    .exactOptional()
    .describe("what it had executed then; what root writes afterwards is not the primary's commit"),
});

export type DurabilityReport = Readonly<z.output<typeof durabilityShape>>;
