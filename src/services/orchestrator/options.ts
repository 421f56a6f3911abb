/** The options of the Orchestrator service. */
import * as z from 'zod';
import { port } from '../common/options.ts';

const veto = z
  .strictObject({
    graceful: z.boolean().default(false).describe('a planned takeover may be stopped by the agent'),
    failover: z
      .boolean()
      .default(false)
      .describe('a recovery may be stopped by the agent during a declared maintenance'),
  })
  .prefault({});

export const optionsSchema = z.strictObject({
  packages: z
    .array(z.string().min(1))
    .min(1)
    .default(['percona-orchestrator', 'orchestrator'])
    .describe('the first that the repositories of this host know is installed'),
  fencing: z
    .enum(['strict', 'fast'])
    .default('strict')
    .describe(
      'strict: the agents open the successor; fast: Orchestrator does, two servers can be open for a while',
    ),
  hooks: z.strictObject({ veto }).prefault({}),
  http_port: port(3000),
  raft_port: port(10_008),
  mysql_port: port(3306),
  poll_seconds: z.int().min(1).max(60).default(5).describe('between two looks at each server'),
  block_seconds: z
    .int()
    .min(0)
    .max(86_400)
    .default(300)
    .describe('after a recovery, before the next one of the same server'),
  recover: z
    .strictObject({
      masters: z.array(z.string().min(1)).default(['*']).describe('clusters whose dead master is recovered'),
      intermediate_masters: z.array(z.string().min(1)).default(['*']),
    })
    .prefault({}),
  settings: z
    .record(z.string(), z.json())
    .default({})
    .describe('further keys of orchestrator.conf.json, each checked against the known types'),
});

export type OrchestratorOptions = z.output<typeof optionsSchema>;
