/** The option `url_tls`: whether the URLs that dependents get ask for TLS. Pure. */
import * as z from 'zod';
import { encodeAll, type Text } from '../../model/secret.ts';

export const urlTlsOption = z
  .union([
    z.boolean(),
    z.string().regex(/^[\w-]+=[^\s#]*$/, 'parameters without the "?", such as sslmode=require'),
  ])
  .optional()
  .describe(
    "whether dependents' URLs verify a server that has TLS; a text replaces the parameters, for a driver with other names; absent: true for data that was created with this default",
  );

/** The end of a URL. `standard` has the parameters of the server's own client, up to the authority's path. */
export const urlQuery = (
  option: z.output<typeof urlTlsOption>,
  asks: boolean,
  standard: string,
  authority: string,
): Text => {
  if (typeof option === 'string') return [`?${option}`];
  return asks ? [`?${standard}`, ...encodeAll([authority], 'url')] : [];
};
