/** Plans packages and archives. */
import { isAtLeast, isVersion } from '../../../lib/version.ts';
import { archiveMarker } from '../../../model/image.ts';
import type { ArchiveWant, PackageWant } from '../../../model/want.ts';
import { type PlanContext, refused, skipped, stepId, type WantPlan } from '../want-plan.ts';

/**
 * A fresh host's package lists may be empty, so an unknown name is no reason to refuse: the executor refreshes them first.
 */
const availability = (anyOf: readonly string[], available: ReadonlySet<string>): string => {
  const known = anyOf.find((name) => available.has(name));
  return known === undefined ? 'the package lists do not know it yet' : `the repositories have ${known}`;
};

export const planPackage = (want: PackageWant, { stage, current }: PlanContext): WantPlan => {
  const { anyOf, exact, beside, source, tooNew } = want;
  const found = anyOf.find((name) => current.installed.has(name));
  const version = current.installed.get(found ?? '') ?? '';
  const subject = anyOf.join('|');
  // A package's version may begin with an epoch, as in `1:3.2.6`.
  if (tooNew !== undefined && isAtLeast(version.replace(/^\d+:/, ''), tooNew.major))
    return refused({
      exit: 'refused',
      because: `${found} ${version} is installed: ${tooNew.because}`,
      remedy: tooNew.remedy,
    });
  if (found !== undefined && (exact === undefined || isVersion(exact.version, version)))
    return skipped(subject, `${found} ${version} is installed`);
  const differs =
    found === undefined
      ? `not installed, ${exact?.url ?? availability(anyOf, current.available)}`
      : `${found} ${version} is installed instead of ${exact?.version}`;
  const because = `${differs}; wanted: ${want.because}`;
  const id = stepId(stage.name, 'package.install', subject);
  const pinned = { ...(exact === undefined ? {} : { exact }), ...(beside === undefined ? {} : { beside }) };
  const from = source === undefined ? {} : { source };
  return { steps: [{ id, kind: 'package.install', because, anyOf, ...pinned, ...from }] };
};

export const planArchive = (want: ArchiveWant, { stage, current }: PlanContext): WantPlan => {
  const { url, sha256, path } = want;
  const there = current.files.get(archiveMarker(path))?.text?.trim();
  if (there === sha256) return skipped(path, `it was unpacked from ${url}`);
  const because = `${there === undefined ? 'it is not there' : `it has sha256 ${there}`}; wanted: ${want.because}`;
  const id = stepId(stage.name, 'archive.unpack', path);
  return { steps: [{ id, kind: 'archive.unpack', because, url, sha256, path }] };
};
