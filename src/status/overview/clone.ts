/** What the overview says of a clone. Pure. */

import { showMoment } from '../../lib/moment.ts';
import type { CloneRecord, Disabled } from '../../model/clone-record.ts';
import type { Overview } from '../../model/overview.ts';
import { docPage } from '../../model/remedies.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import type { Host } from './input.ts';

const shownNames = 3;

const disabledText = ({ what, names, count }: Disabled): string =>
  `${what} (${names.slice(0, shownNames).join(', ')}${count > shownNames ? ` and ${count - shownNames} more` : ''})`;

const remarksOn = ({ of, from, at, cut, task, disabled }: CloneRecord): readonly string[] => [
  [
    `It began as a clone of ${of} at ${showMoment(Date.parse(at))}, from ${from}.`,
    ...(cut ? ['Later logs were there, behind a gap.'] : []),
    ...(task === undefined ? [] : [`${task} has run.`]),
  ].join(' '),
  ...(disabled.length === 0
    ? []
    : [`Turned off then: ${disabled.map(disabledText).join(', ')}. See ${docPage('clones')}.`]),
];

export const withClone = (overview: Overview, hosts: readonly Host[]): Overview => {
  const [clone] = hosts.flatMap(({ services }) =>
    serviceReport.ofEach(services).flatMap((one) => one.clone ?? []),
  );
  return clone === undefined
    ? overview
    : { ...overview, clone, remarks: [...remarksOn(clone), ...(overview.remarks ?? [])] };
};
