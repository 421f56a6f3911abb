/** The option `route53`: a name that the primary points at itself. */
import * as z from 'zod';
import { type DnsName, normalName } from '../../../model/dns.ts';

const isName = (text: string): boolean =>
  normalName(text).length <= 253 && /^[\w-]{1,63}(\.[\w-]{1,63})+\.?$/.test(text);

export const route53Schema = z.strictObject({
  zone_id: z
    .string()
    .refine((text) => /^[A-Z0-9]{1,32}$/.test(text), {
      message: 'the id of a hosted zone without /hostedzone/, such as Z0123456789ABC',
      params: { example: 'Z0123456789ABC' },
    })
    .describe('the id of the hosted zone'),
  name: z
    .string()
    .refine(isName, {
      message: 'a full name in that zone, such as primary.orders.internal',
      params: { example: 'primary.orders.internal' },
    })
    .describe('the DNS name that points at the primary'),
  ttl_seconds: z.int().min(0).max(3600).default(5).describe('how long clients may keep a former address'),
});

export const dnsNameOf = ({ zone_id, name }: z.output<typeof route53Schema>): DnsName => ({
  zone: zone_id,
  name: normalName(name),
});
