/** The options of the Orchestrator service. */

import * as z from 'zod';
import { scalarIn } from '../../config/spelling.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import { port } from '../common/options.ts';
import { fencingOption } from '../common/replication/fencing-option.ts';
import { fitsType, settingsTable } from './settings-table.ts';

const veto = z
  .strictObject({
    graceful: z
      .boolean()
      .default(false)
      .describe('whether the agent refuses a switchover while the cluster is paused'),
    failover: z
      .boolean()
      .default(false)
      .describe('whether the agent vetoes a recovery while the cluster is paused'),
  })
  .prefault({})
  .describe('what the hooks stop while the cluster is paused');

export const optionsSchema = z.strictObject({
  packages: z
    .array(z.string().min(1))
    .min(1)
    .default(['percona-orchestrator', 'orchestrator'])
    .describe("package names; the first one that this host's repositories have is installed"),
  fencing: fencingOption,
  hooks: z
    .strictObject({ veto })
    .prefault({})
    .describe("the agent's hooks, which Orchestrator calls during a failover"),
  http_port: port(3000).describe("the port of Orchestrator's API"),
  raft_port: port(10_008).describe("the port of Orchestrator's raft"),
  raft_firewall: z
    .boolean()
    .optional()
    .describe("whether nftables keeps raft's port to Orchestrator on the members; absent: true"),
  mysql_port: port(3306).describe('the port of the database servers'),
  poll_seconds: z
    .int()
    .min(1)
    .max(60)
    .default(5)
    .describe("seconds between Orchestrator's polls of each server"),
  block_seconds: z
    .int()
    .min(0)
    .max(86_400)
    .default(300)
    .describe('seconds for which a recovery blocks the next one of the same server'),
  recover: z
    .strictObject({
      masters: z.array(z.string().min(1)).default(['*']).describe('clusters whose dead master is recovered'),
      intermediate_masters: z
        .array(z.string().min(1))
        .default(['*'])
        .describe('patterns of the clusters whose intermediate sources are recovered'),
    })
    .prefault({})
    .describe('the clusters that Orchestrator recovers automatically'),
  settings: z
    .record(z.string(), z.json())
    .superRefine((settings, ctx) => {
      for (const [key, value] of Object.entries(settings)) {
        const type = settingsTable.get(key)?.type;
        const meant = typeof value === 'string' ? scalarIn(value) : undefined;
        if (type !== undefined && meant !== undefined && fitsType(type, meant))
          ctx.addIssue({
            code: 'custom',
            path: [key],
            message: 'write it without quotes',
            params: { meant },
          });
      }
    })
    .default({})
    .describe('further keys of orchestrator.conf.json, each checked against the known types'),
});

export type OrchestratorOptions = z.output<typeof optionsSchema>;

export type Input = ProfileInput<OrchestratorOptions>;
