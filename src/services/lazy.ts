/** Loads no more of the registry than a configuration needs. Most files of `agent up` only describe programs. */
import { type AnyProfile, binder } from './bind.ts';
import { describedProfile } from './described/index.ts';

/** The whole registry if any other profile is named. */
export const profilesFor = async (names: readonly unknown[]): Promise<readonly AnyProfile[]> =>
  names.every((name) => name === describedProfile.name)
    ? [binder(describedProfile)]
    : (await import('./index.ts')).profiles;
