/** AWS's partitions, with the ARN name and domain of each. A test compares them with the SDK's table. Pure. */

export interface Partition {
  readonly name: string;
  readonly domain: string;
}

/** By the prefix of their region names. */
const partitions: { readonly [beginning: string]: Partition } = {
  'cn-': { name: 'aws-cn', domain: 'amazonaws.com.cn' },
  'us-gov-': { name: 'aws-us-gov', domain: 'amazonaws.com' },
  'eusc-': { name: 'aws-eusc', domain: 'amazonaws.eu' },
  'us-iso-': { name: 'aws-iso', domain: 'c2s.ic.gov' },
  'us-isob-': { name: 'aws-iso-b', domain: 'sc2s.sgov.gov' },
  'eu-isoe-': { name: 'aws-iso-e', domain: 'cloud.adc-e.uk' },
  'us-isof-': { name: 'aws-iso-f', domain: 'csp.hci.ic.gov' },
};

const main: Partition = { name: 'aws', domain: 'amazonaws.com' };

export const partitionOf = (region: string): Partition =>
  Object.entries(partitions).find(([beginning]) => region.startsWith(beginning))?.[1] ?? main;
