/** What the overview says while a premise of lossless failover is broken (docs/premises.md). Pure. */

import type { OverviewPremise, Warning } from '../../model/overview.ts';
import { type BrokenPremise, isAccepted } from '../../model/premise.ts';
import type { ClaimEntry } from '../../model/roles.ts';
import { premisesReport, whyDiffers } from '../../protocol/terms/premises-report.ts';
import type { Finding } from './causes.ts';
import { type Host, onHost } from './input.ts';
import type { Server } from './servers.ts';

export interface PremisesEvaluation {
  readonly broken: readonly OverviewPremise[];
  /** Why a failover could lose commits that nobody has given up. */
  readonly withdrawn: string | undefined;
  /** What a failover would lose, and somebody has accepted. */
  readonly losses: readonly string[];
  readonly problems: readonly Finding[];
  readonly warnings: readonly Warning[];
}

interface PremisesInput {
  readonly top: ClaimEntry;
  readonly service: string;
  readonly primary: Server;
  /** The other voters. */
  readonly replicas: readonly Server[];
}

type Found = BrokenPremise & { readonly host: Host };

const foundIn = ({ top, service, primary, replicas }: PremisesInput): readonly Found[] => {
  const { primaryPremises } = premisesReport.anyAge(primary.host, service);
  const ofPrimary = primaryPremises?.epoch === top.epoch ? primaryPremises.broken : [];
  return [
    ...ofPrimary.map((one) => ({ ...one, host: primary.host })),
    ...replicas.flatMap(({ host }) =>
      premisesReport.anyAge(host, service).brokenPremises.map((one) => ({ ...one, host })),
    ),
  ];
};

/** A member that differs is the last choice, so it matters only if there is no other. The comparison has its own problem. */
const differingIn = ({ service, replicas }: PremisesInput): readonly Found[] => {
  const able = replicas.filter(({ serves }) => serves);
  const differing = able.flatMap(({ host }): readonly Found[] => {
    const because = whyDiffers(host, service);
    return because === undefined
      ? []
      : [{ name: 'differing-data', because, remedy: 'agent rebuild --yes', host }];
  });
  return differing.length === able.length ? differing : [];
};

const textOf = ({ host, because }: Found): string => `on ${host.name}, ${because}`;

const problemOf = ({ host, because, remedy, where }: Found) => ({
  instance: host.member.id,
  because: `${host.name}: ${because}`,
  remedy: where === undefined ? onHost(remedy, host) : `on ${where}: ${remedy}`,
});

export const evaluatePremises = (input: PremisesInput): PremisesEvaluation => {
  const found = foundIn(input);
  const all = [...found, ...differingIn(input)];
  const first = all.find((one) => !isAccepted(one));
  return {
    broken: all.map((one) => ({ name: one.name, ...problemOf(one), accepted: isAccepted(one) })),
    withdrawn: first && textOf(first),
    losses: all.filter(isAccepted).slice(0, 1).map(textOf),
    problems: found
      .filter((one) => !isAccepted(one))
      .map((one) => ({ severity: 'degraded', ...problemOf(one) })),
    warnings: found
      .filter((one) => isAccepted(one) && !one.waived)
      .map((one) => ({ kind: 'configuration', ...problemOf(one) })),
  };
};
