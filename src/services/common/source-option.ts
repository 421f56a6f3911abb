/** The keys of the option `source` that all databases have. */
import * as z from 'zod';
import { parsed } from '../../config/values.ts';
import { parseTarget } from '../../model/backup.ts';
import { described, text } from './backup-options.ts';
import { absolute, port } from './options.ts';

const host = z.string().regex(/^[A-Za-z\d][\w.-]{0,252}$/, 'a DNS name or an IPv4 address, without a port');

export interface SourceTrust {
  readonly hosts: readonly string[];
  readonly authority?: string | undefined;
}

/** The file by which a server verifies the source; undefined if that is waived. The agent writes `written` without the option. */
export const authorityFileOf = ({ authority }: SourceTrust, written: string): string | undefined =>
  authority === 'none' ? undefined : (authority ?? written);

export const unverifiedRemedy =
  'the source got no password: set source.authority to the CA of its certificate, which must name its host as source.hosts does; or accept an unverified source with authority: none';

export const sourceFields = (defaultPort: number) => ({
  hosts: z.array(host).min(1).max(9).describe("the source's endpoint, or each server of a source cluster"),
  port: port(defaultPort).describe("the source's port"),
  authority: z
    .union([z.literal('none'), absolute], 'the absolute path of a PEM file, or none')
    .optional()
    .describe(
      "a PEM file with the CA of the source's certificate; none: the password goes to an unverified server, with TLS if offered; absent: RDS's CAs for its endpoints, else this cluster's own",
    ),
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
