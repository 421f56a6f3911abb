/**
 * Decides whether a bookie may start on its data: the cookies on its disks and in ZooKeeper must name the same bookie. Pure.
 */
import type { RefuseWant, Want } from '../../../model/want.ts';
import { refuse, waitFor, write } from '../../common/desired-steps.ts';
import { markerName } from '../../common/marker.ts';
import { cookiePath, parseCookie } from './cookie.ts';
import type { BookieVolume } from './observed.ts';
import type { Registry } from './registry.ts';

const pathsOf = (volumes: readonly BookieVolume[]): string => volumes.map(({ path }) => path).join(', ');

const rejoinRemedy = (volumes: readonly BookieVolume[]): string =>
  `remove ${volumes.map(({ path }) => `${path}/${markerName}`).join(' and ')}: it then joins as a new bookie, and the others copy what they still have`;

/** All directories are blank. A cookie in ZooKeeper shows that the bookie had data. */
const blankDisksRefusal = (
  id: string,
  volumes: readonly BookieVolume[],
  { cookie }: Registry,
): RefuseWant | undefined =>
  cookie === undefined
    ? undefined
    : refuse(
        `the disks of ${id} are blank, and ZooKeeper has its cookie: its data is lost or not mounted`,
        `mount the volumes with its data; if they are lost, ${rejoinRemedy(volumes)}`,
      );

/** Refuses data of another bookie, or of another cluster. */
const foreignDataRefusal = (
  id: string,
  marked: readonly BookieVolume[],
  { cluster }: Registry,
): RefuseWant | undefined => {
  for (const { path, cookie } of marked) {
    if (cookie !== undefined && cookie.bookie !== id) {
      return refuse(
        `the data in ${path} is that of ${cookie.bookie}, and this bookie is ${id}: its bookieId changed`,
        `put the ${markerName} back that was there with this data, or move the data away`,
      );
    }
    if (cookie !== undefined && cookie.cluster !== cluster) {
      return refuse(
        `the data in ${path} belongs to the BookKeeper cluster ${cookie.cluster}, and ZooKeeper has ${cluster}`,
        'check that the option zookeeper names the right ensemble; data of another cluster must be moved away',
      );
    }
  }
  return undefined;
};

/**
 * Repairs the cookies that a power loss has torn, from ZooKeeper's copy. The marker shows that the volume is this bookie's.
 * A directory that the copy does not list was never in use, and BookKeeper writes its cookie again.
 */
export const cookieRepairs = (
  service: string,
  user: string,
  volumes: readonly BookieVolume[],
  { cookie = '' }: Registry,
): readonly Want[] => {
  const torn = volumes.filter(({ isCookieTorn, marker }) => isCookieTorn && marker.kind === 'ok');
  if (torn.length === 0) return [];
  const because = 'a power loss has left the cookie empty';
  const repair = ({ path: directory }: BookieVolume): Want => {
    const path = cookiePath(directory);
    const id = `${service}/file.remove/${path}`;
    return parseCookie(cookie)?.directories.includes(directory)
      ? write(service, path, user, cookie, `${because}; ZooKeeper has a copy`)
      : { kind: 'do', step: { id, kind: 'file.remove', path, lasting: true, because } };
  };
  return [...torn.map(repair), waitFor('local', 'the cookies are read again', [pathsOf(torn)], because)];
};

/**
 * Refuses a start on missing or foreign data. Called only while the bookie is stopped: a running bookie has passed the same
 * check.
 */
export const cookieRefusal = (
  id: string,
  volumes: readonly BookieVolume[],
  registry: Registry,
): RefuseWant | undefined => {
  const marked = volumes.filter(({ cookie }) => cookie !== undefined);
  if (marked.length === 0) return blankDisksRefusal(id, volumes, registry);
  const stranger = foreignDataRefusal(id, marked, registry);
  if (stranger !== undefined) return stranger;
  if (registry.cookie === undefined) {
    return refuse(
      `${pathsOf(marked)} has the data of ${id}, and ZooKeeper does not know it: it was taken out of service`,
      `move the data away, and ${rejoinRemedy(volumes)}`,
    );
  }
  const belonging = parseCookie(registry.cookie)?.directories ?? [];
  const lacking = volumes.filter(({ path, cookie }) => cookie === undefined && belonging.includes(path));
  if (lacking.length > 0) {
    return refuse(
      `${pathsOf(lacking)} lacks its part of the data of ${id}`,
      `mount the volume with it at ${pathsOf(lacking)}; if it is lost, move the rest away as well, and ${rejoinRemedy(volumes)}`,
    );
  }
  const dropped = belonging.filter((path) => !volumes.some((volume) => volume.path === path));
  if (dropped.length === 0) return undefined;
  return refuse(
    `a part of the data of ${id} is in ${dropped.join(', ')}, which the options leave out`,
    'put it back into the options journal and ledgers: a directory cannot be removed from a bookie',
  );
};
