/** The options for what follows a change of primary: tags, a DNS name and actions. */

import * as z from 'zod';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { docPage } from '../../../model/remedies.ts';
import { absolute, user } from '../options.ts';
import { route53Schema } from './route53.ts';

const action = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,31}$/, 'lower case letters, digits and "-", a letter first, at most 32')
    .describe("the action's name in stages and in agent failovers"),
  argv: z.tuple([absolute], z.string()).describe('the program and its arguments, run without a shell'),
  user: user.describe('the user that runs the action; absent: root'),
  timeout_seconds: z.int().min(1).max(120).default(30).describe('how long one run may take'),
  retry_seconds: z.int().min(0).max(604_800).default(3600).describe('how long a failing action is retried'),
});

export const followUpFields = {
  tags: z
    .boolean()
    .default(false)
    .describe('aws-asg: the primary sets the tag hostkeel:role of every member; needs ec2:CreateTags'),
  route53: route53Schema
    .optional()
    .describe(`a DNS name that each new primary points at itself (${docPage('route53')})`),
  actions: z
    .array(action)
    .default([])
    .describe('commands that run on a new primary once it is writable, at least once per epoch'),
};

export type FollowUpOptions = z.output<z.ZodObject<typeof followUpFields>>;

/** The instance tag that says whether a member is the primary. */
export const roleTag = 'hostkeel:role';

export const tagsOf = ({ options, config }: ProfileInput<FollowUpOptions>): readonly string[] =>
  options.tags && config.cluster.provider === 'aws-asg' ? [roleTag] : [];

/** Names must be unique, because an action's result is noted under its name. */
export const namedTwice = (actions: FollowUpOptions['actions']): readonly string[] =>
  [...Map.groupBy(actions, ({ name }) => name)].flatMap(([name, same]) =>
    same.length === 1 ? [] : [`actions: ${same.length} are named ${name}: give each a name of its own`],
  );
