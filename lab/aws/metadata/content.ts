/** What an instance may read about itself. */
import { type Announced, type InstanceIdentity, launchImage } from './identities.ts';

export type Tree = { readonly [name: string]: string | Tree };

const region = (zone: string): string => zone.slice(0, -1);
const hostname = (i: InstanceIdentity): string =>
  `ip-${i.address.replaceAll('.', '-')}.${region(i.zone)}.compute.internal`;

const credentials = (): string =>
  JSON.stringify({
    Code: 'Success',
    LastUpdated: new Date().toISOString(),
    Type: 'AWS-HMAC',
    AccessKeyId: 'ASIAEXAMPLE',
    SecretAccessKey: 'dummy',
    Token: 'dummy',
    Expiration: new Date(Date.now() + 6 * 3600_000).toISOString(),
  });

const document = (i: InstanceIdentity): string =>
  JSON.stringify({
    accountId: '123456789012',
    architecture: 'x86_64',
    availabilityZone: i.zone,
    imageId: i.image ?? launchImage,
    instanceId: i.id,
    instanceType: 't3.medium',
    privateIp: i.address,
    region: region(i.zone),
    version: '2017-09-30',
  });

/** Without the weekday, and without a zero before the day. */
const eventTime = (ms: number): string => new Date(ms).toUTCString().replace(/^\w+, 0?/, '');

/** The list of events is always there; the Spot notice is 404 until there is one. */
const announcements = ({ spot, events = [] }: Announced = {}): Tree => {
  const scheduled = events.map(({ code, time, state = 'active' }, n) => ({
    NotBefore: eventTime(time),
    Code: code,
    Description: code,
    EventId: `instance-event-${String(n).padStart(17, '0')}`,
    NotAfter: eventTime(time + 2 * 3600_000),
    State: state,
  }));
  const action = spot && { ...spot, time: new Date(spot.time).toISOString().replace(/\.\d+/, '') };
  return {
    events: { maintenance: { scheduled: JSON.stringify(scheduled) } },
    ...(action && { spot: { 'instance-action': JSON.stringify(action) } }),
  };
};

/** Everything below /latest/. */
export const contentOf = (i: InstanceIdentity, tags: Readonly<Record<string, string>>): Tree => ({
  'meta-data': {
    'ami-id': i.image ?? launchImage,
    autoscaling: { 'target-lifecycle-state': i.targetState },
    ...announcements(i.announced),
    hostname: hostname(i),
    iam: { 'security-credentials': { hostkeel: credentials() } },
    'instance-id': i.id,
    'instance-type': 't3.medium',
    'local-hostname': hostname(i),
    'local-ipv4': i.address,
    placement: { 'availability-zone': i.zone, region: region(i.zone) },
    ...(i.tagsShown && { tags: { instance: tags } }),
  },
  dynamic: { 'instance-identity': { document: document(i) } },
});

/** The value at a path, a directory's listing, or undefined. Keys of tags may hold slashes. */
export function lookUp(tree: Tree, path: string): string | undefined {
  const direct = tree[path];
  if (typeof direct === 'string') return direct;
  const [first = '', ...rest] = path.split('/');
  if (first === '') {
    return Object.entries(tree)
      .map(([name, value]) => (typeof value === 'string' ? name : `${name}/`))
      .join('\n');
  }
  const below = Object.hasOwn(tree, first) ? tree[first] : undefined;
  if (typeof below === 'string') return rest.length === 0 ? below : undefined;
  return below === undefined ? undefined : lookUp(below, rest.join('/'));
}
