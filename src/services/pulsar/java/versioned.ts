/** Gives the profile of a server of Pulsar's distribution the option `version`. The profile itself only sees other libraries. */

import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { Check, Profile, ProfileInput } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { archiveMarker } from '../../../model/image.ts';
import { ownStage } from '../../common/desired-stage.ts';
import { unitOf } from '../../common/observe.ts';
import { unitPlaces } from '../../common/places.ts';
import {
  chooseRelease,
  presentOf,
  publishedRelease,
  type Release,
  type Releases,
} from './desired-version.ts';
import { versionOf } from './installed-version.ts';
import { distributionOf, type Layout } from './places.ts';

type Ports = Pick<ServicePorts, 'files' | 'units'>;

interface Versionable {
  readonly layout?: Layout;
  readonly home?: string | undefined;
  readonly version?: { readonly url: string; readonly sha256: string } | undefined;
}

const withLibraries = <O>(
  input: ProfileInput<O>,
  libraries: string | undefined,
  wantedLibraries?: string,
): ProfileInput<O> => ({ ...input, options: { ...input.options, libraries, wantedLibraries } });

const librariesIn = (unit = ''): string | undefined =>
  /^ExecStart=.* -cp [^\s:]+:(\S+)\/\* /m.exec(unit)?.[1];

/** The jars that the running process uses; undefined if there is no process. */
const librariesOfProcess = async (
  profile: string,
  { files, units }: Ports,
  ctx: CallContext,
): Promise<string | undefined> => {
  const { mainPid } = await unitOf(units, unitPlaces(profile).unitName, ctx);
  const argv = mainPid === undefined ? undefined : await files.read(`/proc/${mainPid}/cmdline`);
  return /\0-cp\0[^\0:]+:([^\0]+)\/\*\0/.exec(argv ?? '')?.[1];
};

export const releasesOf = async (
  profile: string,
  { layout = 'pulsar', home, version }: Versionable,
  ports: Ports,
  ctx: CallContext,
): Promise<Releases> => {
  const { files } = ports;
  const image = distributionOf({ layout, home }, profile);
  const folder = `${image.home}-releases`;
  const archive = version && { ...version, path: `${folder}/${version.sha256.slice(0, 12)}` };
  const found = librariesIn(await files.read(unitPlaces(profile).unitPath).catch(() => undefined));
  // A different `home` is an ordinary change of settings, not an ordered upgrade.
  const written =
    found === undefined || found.startsWith(`${folder}/`) || archive !== undefined ? found : image.libraries;
  const wanted = archive === undefined ? image.libraries : `${archive.path}/lib`;
  if (wanted === written || (archive === undefined && written === undefined))
    return {
      archive,
      wanted: { libraries: wanted },
      written: written === undefined ? undefined : { libraries: written },
    };
  const releaseAt = async (libraries: string): Promise<Release> => ({
    libraries,
    version: await versionOf(files, { libraries }, 'pulsar-broker').catch(() => undefined),
  });
  const isWhole =
    archive === undefined || (await files.exists(archiveMarker(archive.path)).catch(() => false));
  const running = written && (await librariesOfProcess(profile, ports, ctx).catch(() => undefined));
  return {
    archive,
    wanted: isWhole ? await releaseAt(wanted) : { libraries: wanted },
    written: written === undefined ? undefined : await releaseAt(written),
    running: running ? await releaseAt(running) : undefined,
  };
};

/** A distribution that is not there yet would count as missing from the image. */
const inUse = (releases: Releases): string | undefined =>
  (presentOf(releases) ?? (releases.wanted.version === undefined ? undefined : releases.wanted))?.libraries;

export const versioned = <O extends Versionable, Seen extends object>(
  profile: Profile<O, Seen>,
): Profile<O, Seen & { readonly releases: Releases }> => {
  const asInUse =
    (check: Check<O>): Check<O> =>
    async (input, base, ports, ctx) => {
      const releases = await releasesOf(profile.name, input.options, ports, ctx);
      return check(withLibraries(input, inUse(releases)), base, ports, ctx);
    };
  return {
    ...profile,
    validate: (input) => [
      ...profile.validate(input),
      ...(input.options.version !== undefined && input.options.layout === 'apache'
        ? ["version: needs the layout pulsar: it names Pulsar's archive"]
        : []),
    ],
    observe: async (input, base, ports, ctx) => {
      const releases = await releasesOf(profile.name, input.options, ports, ctx);
      const given = withLibraries(input, inUse(releases), releases.wanted.libraries);
      return { ...(await profile.observe(given, base, ports, ctx)), releases };
    },
    desired: (input, facts, observed) => {
      const { libraries, hold, stages } = chooseRelease(input, facts, observed.releases);
      if (libraries === undefined && hold !== undefined) return [ownStage(input, [], [hold]), ...stages];
      return [...profile.desired(withLibraries(input, libraries), facts, observed), ...stages];
    },
    publish: (input, observed, facts) => ({
      ...profile.publish(input, observed, facts),
      ...publishedRelease(input.service, observed.releases, facts),
    }),
    check: asInUse(profile.check),
    ...(profile.cluster && { cluster: asInUse(profile.cluster) }),
  };
};
