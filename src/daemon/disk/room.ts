/** Starts the switchover of a primary whose disk is nearly full. Even a failed one stalls the writes, so the delays grow. */
import type { Clock } from '../../host/clock/port.ts';
import { doublingMs } from '../../lib/backoff.ts';
import { messageOf } from '../../lib/message.ts';
import type { Switchover } from '../operations/switchover.ts';

/** Delay after a refusal, ms. */
const refusedMs = 5_000;
const afterStart = { firstMs: 30_000, capMs: 3_600_000 };

export class RoomSwitchover {
  readonly #clock: Clock;
  readonly #switchover: Pick<Switchover, 'leave'>;
  #tries = { epoch: 0, asked: 0, begun: 0, notBefore: 0 };

  constructor(clock: Clock, switchover: Pick<Switchover, 'leave'>) {
    this.#clock = clock;
    this.#switchover = switchover;
  }

  /** Each try names the next of `hosts`. Returns what happened, or undefined if it is not the time. Never rejects. */
  async ask(epoch: number, hosts: readonly string[]): Promise<string | undefined> {
    if (this.#tries.epoch !== epoch) this.#tries = { epoch, asked: 0, begun: 0, notBefore: 0 };
    const tries = this.#tries;
    if (this.#clock.now().mono < tries.notBefore) return undefined;
    if (hosts.length === 0) return 'no replica that may be promoted has much more room';
    tries.notBefore = Number.POSITIVE_INFINITY;
    const to = hosts[tries.asked++ % hosts.length];
    let delayMs = refusedMs;
    try {
      const { begun, reasons } = await this.#switchover.leave({ to, force: false });
      if (begun === undefined)
        return `a switchover is not possible yet: ${reasons.map(({ because }) => because).join('; ')}`;
      delayMs = doublingMs(afterStart, ++tries.begun);
      return `a switchover to ${to} has started`;
    } catch (error) {
      return `could not ask for a switchover: ${messageOf(error)}`;
    } finally {
      tries.notBefore = this.#clock.now().mono + delayMs;
    }
  }
}
