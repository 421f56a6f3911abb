/** The option `source`: the outside server that a standby cluster follows. */
import * as z from 'zod';
import { parsed } from '../../../config/values.ts';
import { parseTarget } from '../../../model/backup.ts';
import { described, text } from '../../common/backup-options.ts';
import { absolute, port } from '../../common/options.ts';

const host = z.string().regex(/^[A-Za-z\d][\w.-]{0,252}$/, 'a DNS name or an IPv4 address, without a port');

export const sourceSchema = z.strictObject({
  hosts: z.array(host).min(1).max(9).describe("the source's endpoint, or each server of a source cluster"),
  port: port(3306).describe("the source's port"),
  authority: absolute
    .optional()
    .describe("a PEM file with the CA of the source's certificate; absent: TLS if offered, unverified"),
  accept: z
    .array(z.string().min(1))
    .optional()
    .describe('variables, tables and accounts that may differ from those of the source, by name'),
  backups: z
    .strictObject({
      target: parsed(
        'text',
        { ...described.target, description: "the source cluster's backup.target" },
        text(parseTarget),
      ),
      cluster: z
        .string()
        .regex(/^\w[\w.-]*$/, 'the name of a cluster')
        .describe("the source cluster's name"),
    })
    .optional()
    .describe('fill this cluster from the backups of a hostkeel cluster; absent: by a dump'),
});

export type SourceOptions = z.output<typeof sourceSchema>;

interface Options {
  readonly source?: SourceOptions | undefined;
  readonly durability?: string | undefined;
  readonly fencing: string;
  readonly failover: string;
}

/** Orchestrator would take a standby's primary for a replica of the source, and would make its successor writable. */
export const isByAgents = ({ failover, source }: Options): boolean =>
  failover === 'agents' || source !== undefined;

export const sourceProblems = ({ source, durability, fencing }: Options): readonly string[] =>
  source === undefined
    ? []
    : [
        ...(durability === 'semi-sync'
          ? [
              "durability: with semi-sync, a server would acknowledge the source's commits: use lossless or async",
            ]
          : []),
        ...(fencing === 'fast' ? ['fencing: source needs fencing: strict; remove fencing: fast'] : []),
      ];
