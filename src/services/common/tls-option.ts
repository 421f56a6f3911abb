/** The option `tls` of the databases, and the parts of it that Pulsar's has too. */
import * as z from 'zod';
import { duration, parsed } from '../../config/values.ts';
import type { TlsSource } from '../../tls/sources.ts';
import { absolute } from './options.ts';

export const source = z.enum(['own', 'secret']);
export const sourceDescription =
  "where certificates come from: own (the agents issue them), secret (the cluster's secret), or the paths of PEM files";

const hostName = parsed(
  'text',
  { wanted: 'a host name or an IPv4 address', example: 'orders.example' },
  (value) => {
    const name = String(value);
    if (/^[\d.]+$/.test(name))
      return /^\d+(\.\d+){3}$/.test(name) && name.split('.').every((part) => Number(part) < 256)
        ? name
        : undefined;
    return name.length < 254 && /^(\*\.)?[a-z\d-]+(\.[a-z\d-]+)*$/i.test(name) ? name : undefined;
  },
);

export const certificateFields = {
  certificates: z
    .union([
      source,
      z.strictObject({
        certificate: absolute.describe("the path of the server's certificate chain, in PEM"),
        key: absolute.describe("the path of the server's unencrypted private key, in PEM"),
        authority: absolute.describe('the path of the CA certificates to trust, in PEM'),
      }),
    ])
    .default('own')
    .describe(sourceDescription),
  names: z
    .array(hostName)
    .max(50)
    .default([])
    .describe(
      "for certificates: own, the host names and addresses that a certificate has besides the host's address",
    ),
  lifetime: duration(3_600_000)
    .optional()
    .describe(
      'for certificates: own, how long a certificate is valid; it is renewed after a third of that time; 360d when absent',
    ),
};

const mode = z.enum(['off', 'on', 'require']);
export type TlsMode = z.output<typeof mode>;

const whole = z.strictObject({
  mode: mode.default('on').describe('off, on or require, as in the short form'),
  ...certificateFields,
  router_addresses: z
    .boolean()
    .optional()
    .describe(
      "for certificates: own, whether clients can verify a member's router by its address, besides its host name; absent: true for PostgreSQL, and false for MySQL, where one member's server could then pose as another's",
    ),
});

export const tlsOption = z
  .union([mode, whole])
  .optional()
  .describe(
    'on: members verify and encrypt their connections, and clients may; require: clients must; absent: on, but off for adopted data that has a certificate',
  );

export type TlsOption = z.output<typeof tlsOption>;

/** The long form. `mode` is undefined if the option is absent. */
export const tlsSettingsOf = (
  option: TlsOption,
): Omit<z.output<typeof whole>, 'mode'> & { readonly mode: TlsMode | undefined } =>
  typeof option === 'object' ? option : { mode: option, certificates: 'own', names: [] };

/** The keys of the secret that hold the operator's certificates. */
export const tlsSecretKeys = (option: TlsOption): readonly string[] =>
  tlsSettingsOf(option).certificates === 'secret' ? ['tls-authority', 'tls-certificate', 'tls-key'] : [];

/** Where a server gets its certificate. Clients of a router on their own host know it by the names of loopback. */
export const tlsSourceOf = (option: TlsOption, service: string, more: readonly string[] = []): TlsSource => {
  const { certificates, names, lifetime } = tlsSettingsOf(option);
  const all = [...more, ...names, 'localhost', '127.0.0.1'];
  return { certificates, secretKey: 'tls', server: { service, names: all, lifetime } };
};
