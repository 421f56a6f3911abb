/** Turns an image specification into wants, as a profile does with its settings. Pure. */
import type { ImageSpec, Place } from '../model/image.ts';
import type { DesiredStage, UnitWant, Want } from '../model/want.ts';
import { kernelFiles } from './kernel.ts';

const because = 'the image specification lists it';

const directory = ({ path, owner, group, mode }: Place): Want => ({
  kind: 'directory',
  path,
  owner,
  group,
  mode,
  because,
});

/** Sets only whether the unit starts at boot. Nothing is started or stopped while an image is built. */
const unit = (name: string, enabled: boolean): UnitWant => ({
  kind: 'unit',
  name,
  enabled,
  running: false,
  cold: '',
  hot: '',
  reads: [],
  reload: 'none',
  restart: 'held',
  restartBecause: because,
  because,
});

/** `running`: the image has booted as a host. Its data directories then belong to its services. */
export const imageWants = (spec: ImageSpec, running: boolean): readonly Want[] => [
  ...spec.packages.map(({ name, ...exact }): Want => ({ kind: 'package', anyOf: [name], exact, because })),
  ...spec.users.map(({ name, home }): Want => ({ kind: 'user', name, home, because })),
  ...spec.archives.map((archive): Want => ({ kind: 'archive', ...archive, because })),
  ...spec.directories.map(directory),
  ...(running ? [] : spec.data.map(directory)),
  ...spec.files.map(
    ({ content, ...place }): Want => ({ kind: 'file', ...place, content: [content], because }),
  ),
  ...kernelFiles(spec.kernel),
  ...spec.units.enabled.map((name) => unit(name, true)),
  ...spec.units.disabled.map((name) => unit(name, false)),
];

export const imageStage = (spec: ImageSpec, running: boolean): DesiredStage => ({
  name: 'image',
  service: spec.image,
  dependsOn: [],
  required: true,
  timeoutMs: 3_600_000,
  shouldRun: { run: true, because },
  prerequisites: [],
  wants: imageWants(spec, running),
});
