/** The keys of the option `source` that all databases have. */
import * as z from 'zod';
import { parsed } from '../../config/values.ts';
import { parseTarget } from '../../model/backup.ts';
import { described, text } from './backup-options.ts';
import { absolute, port } from './options.ts';

const host = z.string().regex(/^[A-Za-z\d][\w.-]{0,252}$/, 'a DNS name or an IPv4 address, without a port');

export const sourceFields = (defaultPort: number) => ({
  hosts: z.array(host).min(1).max(9).describe("the source's endpoint, or each server of a source cluster"),
  port: port(defaultPort).describe("the source's port"),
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
    .describe('fill this cluster from the backups of a hostkeel cluster; absent: from the source itself'),
});
