/** Pulsar's Java client verifies the name that a reverse lookup gives for a server's address, and not the address. Pure. */
import type { Identity } from '../../../model/membership.ts';

const isDnsName = (name: string): boolean => /^[a-z\d][a-z\d-]*(\.[a-z\d][a-z\d-]*)*$/i.test(name);

/** What a VPC's resolver, or the host's own /etc/hosts, may answer. */
export const reverseNames = ({ address, hostname, region }: Identity): readonly string[] => {
  const [label = ''] = hostname.split('.');
  const domain = region === 'us-east-1' ? 'ec2.internal' : `${region}.compute.internal`;
  const inVpc = region === undefined ? [] : [`ip-${address.replaceAll('.', '-')}`, label];
  return [hostname, label, ...inVpc.map((one) => `${one}.${domain}`)].filter(isDnsName);
};
