/**
 * Begins the cluster's change-over to the present defaults, by one entry in the role store (the change-over rule in
 * docs/internals/protocol.md). The primary's agent writes it, and every agent acts on it.
 */

import { heldRestarts } from '../../cluster/rollout/trial.ts';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import { messageOf } from '../../lib/message.ts';
import { isAtLeast } from '../../lib/version.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { imageTagNames } from '../../model/image-tags.ts';
import type { ScheduledRestart } from '../../model/maintenance.ts';
import type { Identity } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import { changeOverTask } from '../../model/roles.ts';
import { changeOverObstacle, comingChanges, needsNewImage } from '../../operations/change-over/decide.ts';
import { changeOverOf } from '../../protocol/record/change-over.ts';
import { encode } from '../../protocol/record/entries.ts';
import { highestClaim } from '../../protocol/record/epochs.ts';
import { changeOverReport } from '../../protocol/terms/change-over-report.ts';
import type { LaunchImage } from '../../providers/cloud/port.ts';
import type { RunningAgent } from '../agent.ts';
import type { RoleWriting } from './cluster-pause.ts';
import type { OperationDeps } from './operation.ts';

export interface ChangeOverDeps extends Pick<OperationDeps, 'clock' | 'log'> {
  readonly agent: Pick<RunningAgent, 'config' | 'status'>;
  readonly roles: () => RoleWriting | undefined;
  readonly launchImages: (identity: Identity, ctx: CallContext) => Promise<readonly LaunchImage[]>;
  /** For the log of events. */
  readonly announce: (summary: string) => void;
}

const callMs = 15_000;
/** A denied call is repeated no sooner, ms. */
const deniedMs = 300_000;

const limits = (): CallContext => ({ signal: AbortSignal.timeout(callMs), deadlineMs: callMs });

const objectionTo = ({ id, release }: LaunchImage): string | undefined => {
  if (id === undefined) return 'the group has no launch template that names an image';
  if (release === undefined)
    return `the launch template's image ${id} lacks the tag ${imageTagNames.release}`;
  return isAtLeast(release, 0, 7) ? undefined : `the launch template's image ${id} has release ${release}`;
};

/** The primary's restart for the change-over, unless a maintenance window times it. */
export const changeOverRestart = ({
  facts,
  plan,
}: Pick<Snapshot, 'facts' | 'plan'>): ScheduledRestart | undefined => {
  const begun = changeOverOf(lastKnown(facts.roles)?.value);
  const held = heldRestarts(plan).find(
    ({ service, window }) => !window && changeOverReport.own(facts, service).restartsToChange,
  );
  return (
    begun && held && { unit: held.subject, opens: Date.parse(begun.at), closes: Number.POSITIVE_INFINITY }
  );
};

export class ChangeOver {
  /** Why a new host might not get this release. Only the primary's agent asks. */
  oldImage: string | undefined;
  readonly #deps: ChangeOverDeps;
  #isBusy = false;
  /** ms since boot. */
  #readySince: number | undefined;
  #deniedUntil = 0;

  constructor(deps: ChangeOverDeps) {
    this.#deps = deps;
  }

  /** Call after each cycle, without waiting. Never rejects. */
  async check(facts: Facts): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      await this.#check(facts);
    } catch (err) {
      this.#deps.log.warn({ err }, `the change-over could not begin, and is tried again: ${messageOf(err)}`);
    } finally {
      this.#isBusy = false;
    }
  }

  async #check(facts: Facts): Promise<void> {
    const { agent, clock } = this.#deps;
    const own = agent.status;
    const identity = lastKnown(facts.identity)?.value;
    const isPrimary =
      facts.roles.kind === 'known' && highestClaim(facts.roles.value)?.holder.instance === own?.instance;
    const coming = own && isPrimary ? comingChanges(facts, own) : undefined;
    this.oldImage = coming && identity && needsNewImage(coming) ? await this.#askImage(identity) : undefined;
    if (
      !own ||
      !identity ||
      !coming ||
      this.oldImage !== undefined ||
      changeOverObstacle(facts, own) !== undefined
    ) {
      this.#readySince = undefined;
      return;
    }
    const { mono } = clock.now();
    this.#readySince ??= mono;
    if (mono - this.#readySince < agent.config.timing.restartIntervalMs) return;
    const roles = this.#deps.roles();
    const at = new Date(clock.now().wall).toISOString();
    const { key, value } = encode.once({
      v: 1,
      service: changeOverTask,
      epoch: 1,
      instance: own.instance,
      at,
      ...(coming.includes('tls') && { tls: true }),
    });
    const result = await roles?.store(own.incarnation).create(key, value, limits());
    roles?.expire();
    if (result === 'created' && coming.length > 0)
      this.#deps.announce(`the cluster changes over to the present defaults: ${coming.join(', ')}`);
  }

  async #askImage(identity: Identity): Promise<string | undefined> {
    const { clock, launchImages } = this.#deps;
    if (this.oldImage !== undefined && clock.now().mono < this.#deniedUntil) return this.oldImage;
    try {
      return (await launchImages(identity, limits()))
        .map(objectionTo)
        .find((because) => because !== undefined);
    } catch (error) {
      if (!(error instanceof ProviderError)) throw error;
      if (error.fault === 'denied') this.#deniedUntil = clock.now().mono + deniedMs;
      return `the launch template's image cannot be read: ${error.message}; ${error.remedy}`;
    }
  }
}
