/** Profile `service`: any service, as people describe it in the configuration (docs/services/setup.md). */
import type { Profile } from '../../engine/profile/profile.ts';
import { portsOf } from './checks/index.ts';
import { desired } from './desired.ts';
import { filesOf, settingsFolders } from './desired-files.ts';
import { unitFilesOf } from './desired-running.ts';
import { runnerFile } from './desired-tasks.ts';
import { check, observe } from './observe.ts';
import { loadedTrees } from './observe-tasks.ts';
import type { Observed } from './observed.ts';
import { type Options, optionsSchema } from './options.ts';
import { foldersOf, offered, placed, secretKeysOf, unitIn } from './places.ts';
import { templating } from './prepare.ts';
import { advise, validate } from './validate.ts';
import { warnings } from './warnings.ts';

export const describedProfile: Profile<Options, Observed> = {
  name: 'service',
  summary: 'any service: packages, files from templates, one-time tasks, a command or a unit, and checks',
  options: optionsSchema,
  templating: { ...templating, warnings },
  alone: true,
  validate: (input) => validate(placed(input)),
  advise,
  render: (input, { secrets }) => [
    ...filesOf(placed(input), secrets),
    ...unitFilesOf(placed(input), secrets),
  ],
  observe: (input, ...rest) => observe(placed(input), ...rest),
  desired: (input, facts, seen) => desired(offered(placed(input), facts.published), facts, seen),
  loaded: (input) => loadedTrees(placed(input)),
  publish: () => ({}),
  check: (input, base, ports, ctx) => check(placed(input), base, ports, ctx),
  // The checks of a service without a unit ask some other service.
  listens: (input) => [
    ...input.options.ports,
    ...(unitIn(input) === undefined ? [] : portsOf(input.options.checks)),
  ],
  leaves: (input) => ({
    units: [unitIn(input) ?? []].flat(),
    files: input.options.tasks.length === 0 ? [] : [runnerFile(input).path],
    folders: settingsFolders(input).toReversed(),
    data: [{ path: foldersOf(input).data }],
  }),
  needs: { secretKeys: secretKeysOf },
};
