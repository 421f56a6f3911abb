/** Reads the facts of a pass of the roles' loop: the server's role anew, and all else as it was last heard. */

import type { Facts } from '../../model/facts.ts';
import { arbiter } from '../../protocol/arbiter/rules.ts';
import { freshnessOf } from '../facts/freshness.ts';
import { type PassDeps, readLimits } from '../pass-deps.ts';
import type { BoundService } from '../profile/bind.ts';

/** The timeout for an arbiter that clients should not wait for, ms. */
const briefMs = 300;

export interface Circumstances {
  /** The facts of the pass before. */
  readonly last: Facts;
  readonly converged: boolean;
  readonly urgent: boolean;
  readonly isAwaited: boolean;
  readonly onAnswer: () => void;
}

/** The server may be about to become writable. */
export const isReadOnly = ({ writability = {} }: Facts): boolean =>
  Object.values(writability).some(({ open }) => !open);

export class RoleReader {
  readonly #deps: PassDeps;
  /** The last reading of all that the services observe. */
  #whole: Facts;
  #arbiter: { readonly observed: unknown; readonly askedAt: number } | undefined;

  /** `whole`: what the cycle has read. */
  constructor(deps: PassDeps, whole: Facts) {
    this.#deps = deps;
    this.#whole = whole;
  }

  /** `isNewest`: no pass of the roles has run since that reading began. */
  take(whole: Facts, isNewest: boolean): void {
    this.#whole = whole;
    const found = this.#deps.services.find((service) => service.arbiter(whole) !== undefined);
    if (found && isNewest) this.#arbiter = { observed: whole.observed[found.name], askedAt: whole.at.mono };
  }

  /** After a hook. */
  forgetArbiter(): void {
    this.#arbiter = undefined;
  }

  /** `kept`: the services whose view of the cluster was not read again. Their stages would repeat what they have just done. */
  async read(
    now: Circumstances,
    signal: AbortSignal,
  ): Promise<{ readonly seen: Facts; readonly kept: readonly string[] }> {
    const { collector, engine, config, services } = this.#deps;
    const { last, isAwaited, onAnswer } = now;
    const whole = this.#whole;
    const limits = readLimits(this.#deps, signal);
    const state = engine.state();
    const how = { fresh: freshnessOf(config, state, now), mayActivate: isReadOnly(last), onAnswer };
    this.#deps.forgetHostReadings?.();
    const base = { ...(await collector.current(whole, state, how, limits)), ...this.#deps.own?.() };
    // A cycle may be at one step for hours.
    const isOutdated = !isAwaited && base.at.mono - whole.at.mono > 1.5 * config.timing.cycleMs;
    const held = this.#arbiter;
    const keepsArbiter = isAwaited && held !== undefined && arbiter.mayKeepView(last, base, held.askedAt);
    const kept: string[] = [];
    const readerOf = (service: BoundService): BoundService['observe'] => {
      const earlier = whole.observed[service.name];
      if (service.guards)
        return isOutdated
          ? service.observe
          : (facts, ports, ctx) => service.observe({ ...facts, earlier }, ports, ctx);
      if (service.arbiter(whole) === undefined) return async () => earlier;
      if (keepsArbiter) {
        kept.push(service.name);
        return async () => held.observed;
      }
      const isBrief = isAwaited && (last.arbiter?.kind === 'unknown' || arbiter.isBypassed(last));
      return async (facts, ports, ctx) => {
        const observed = await service.observe(facts, ports, isBrief ? { ...ctx, deadlineMs: briefMs } : ctx);
        this.#arbiter = { observed, askedAt: facts.at.mono };
        return observed;
      };
    };
    const seen = await collector.readServices(
      base,
      services.map((one) => ({ ...one, observe: readerOf(one) })),
      limits,
    );
    if (isOutdated && this.#whole === whole) this.#whole = seen;
    return { seen, kept };
  }
}
