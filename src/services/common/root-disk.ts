/** Keeps a service from beginning its data on the root disk while its volume is not mounted. */
import type { Profile } from '../../engine/profile/profile.ts';
import { rootDiskRefusal } from '../../engine/profile/root-disk.ts';
import type { RefuseWant } from '../../model/want.ts';
import { earlierIn, unitOf } from './observe.ts';

interface Own {
  readonly rootDisk?: RefuseWant;
}

/** A server that runs is left alone. The stages of roles go on, because a voter without data still votes. */
export const withRootDiskGuard = <Options, Observed extends object>(
  profile: Profile<Options, Observed>,
): Profile<Options, Observed & Own> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const seen = await profile.observe(input, base, ports, ctx);
    const read = async (): Promise<RefuseWant | undefined> => {
      const places = profile.data?.places?.(input);
      const refusal = places && (await rootDiskRefusal(input.config, places, ports));
      const unit = refusal && profile.mainUnit?.(input, seen);
      const state = unit ? await unitOf(ports.units, unit, ctx).catch(() => undefined) : undefined;
      return state?.active === 'active' ? undefined : refusal;
    };
    const earlier = earlierIn<Own>(base);
    const rootDisk = earlier ? earlier.rootDisk : await read();
    return rootDisk ? { ...seen, rootDisk } : seen;
  },
  desired: (input, facts, seen) =>
    profile
      .desired(input, facts, seen)
      .map((stage) =>
        seen.rootDisk && stage.name === input.service ? { ...stage, wants: [seen.rootDisk] } : stage,
      ),
});
