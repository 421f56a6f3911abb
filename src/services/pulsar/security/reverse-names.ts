/** Pulsar's Java client verifies the name that a reverse lookup gives for a server's address, and not the address. Pure. */
import type { Identity } from '../../../model/membership.ts';

const isDnsName = (name: string): boolean => /^[a-z\d][a-z\d-]*(\.[a-z\d][a-z\d-]*)*$/i.test(name);

/** What a VPC's resolver, or the host's own /etc/hosts, may answer. */
export const reverseNames = (
  { address, hostname, region }: Identity,
  kernelName: string,
): readonly string[] => {
  const domain = region === 'us-east-1' ? 'ec2.internal' : `${region}.compute.internal`;
  const inVpc = region === undefined ? [] : [`ip-${address.replaceAll('.', '-')}.${domain}`];
  // EC2 appends further domains of the VPC after spaces.
  const own = [...hostname.split(' ', 1), kernelName].flatMap((name) => [name, ...name.split('.', 1)]);
  return [...own, ...inVpc].filter(isDnsName);
};
