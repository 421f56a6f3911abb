/** Leaves the order of `agent cutover` for this host's agent, whose roles' loop carries it out. */
import { rm } from 'node:fs/promises';
import { replaceFile } from '../host/files/atomic.ts';
import { type CutoverOrder, orderMs, orderPath } from '../model/cutover-order.ts';
import { OperatorError } from '../model/errors.ts';
import type { CutoverOptions } from './options.ts';

export interface Orders {
  /** Replaces the order before. */
  readonly leave: (order: Omit<CutoverOrder, 'v' | 'epoch' | 'until'>) => Promise<void>;
  readonly withdraw: () => Promise<void>;
}

export const ordersTo = (service: string, { overview, wake }: CutoverOptions): Orders => ({
  leave: async (content) => {
    const order: CutoverOrder = { v: 1, epoch: overview.epoch ?? 0, until: Date.now() + orderMs, ...content };
    await replaceFile(orderPath(service), JSON.stringify(order), { mode: 0o600, uid: 0, gid: 0 });
    await wake();
  },
  withdraw: () => rm(orderPath(service), { force: true }),
});

/** How long the command waits for its agent, ms. */
export const finishMs = 120_000;

export const unfinished = (standby: boolean): OperatorError =>
  new OperatorError(
    'tempfail',
    `this server ${standby ? 'is no standby' : 'takes no commits'} yet`,
    'agent status says what it waits for; if nothing has begun, run this again',
  );
