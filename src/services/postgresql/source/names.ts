/** What the agent and the unit that follows a source both know. Pure. */
import * as z from 'zod';
import { runtimeDirectory } from '../../../model/places.ts';

/** This role exists while a server is closed to applications. Its comment is the closure, in JSON. */
export const closedRole = 'hostkeel_closed';

/** Begins the names of a move's publications, subscriptions and slots. */
export const movePrefix = 'hostkeel_move_';

export const statusPath = `${runtimeDirectory}/source.json`;

export const statusSchema = z.object({
  at: z.number(),
  /** Which way the rows go. `none`: this cluster is writable, and nothing follows it. */
  direction: z.enum(['in', 'back', 'none']),
  host: z.string().optional(),
  /** The step of the first copy. */
  doing: z.string().optional(),
  lagSeconds: z.number().optional(),
  seenAt: z.number().optional(),
  problems: z.array(z.object({ because: z.string(), remedy: z.string() })).readonly(),
});

export type FollowStatus = z.output<typeof statusSchema>;
