/** Takes the orders of `agent upgrade`, and starts the switchover when the upgrade has come to it. The cycle does all else. */

import type { StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { NoteWrites } from '../../model/note.ts';
import { withNotes } from '../../model/note.ts';
import type { UpgradeReport, UpgradeRequest } from '../../model/upgrade.ts';
import { upgradeClusterOf } from '../../operations/upgrade/cluster.ts';
import {
  newerOrder,
  savedOrder,
  upgradeOrderNote,
  upgradeStatusReport,
  upgradeSwitchoverNote,
} from '../../operations/upgrade/order.ts';
import { upgradeReport } from '../../operations/upgrade/report.ts';
import { orderFor, planOf } from '../../operations/upgrade/request.ts';
import { identityUnread, type OperationDeps } from './operation.ts';
import type { SwitchoverRequester } from './switchover-requester.ts';

export interface UpgradeDeps extends OperationDeps {
  readonly state: StateHolder;
  readonly requester: Pick<SwitchoverRequester, 'request'>;
}

/** Maximum age of the facts while an operator watches, ms. */
const watchedMs = 4_000;

export class Upgrade {
  readonly #deps: UpgradeDeps;

  constructor(deps: UpgradeDeps) {
    this.#deps = deps;
  }

  async report(): Promise<UpgradeReport> {
    const { agent, clock, cycle } = this.#deps;
    if (clock.now().mono - (agent.facts?.at.mono ?? 0) > watchedMs) await cycle();
    const { last, cluster } = this.#read();
    return upgradeReport(last, cluster);
  }

  /** Plans the request. With `go` it also gives the order, and does not wait for it. */
  async ask(request: UpgradeRequest, go: boolean): Promise<UpgradeReport> {
    const { log, wakeups, cycle } = this.#deps;
    await cycle();
    const input = this.#read();
    const { last, cluster, service } = input;
    const order = orderFor(input, request);
    if (order === undefined) return upgradeReport(last, cluster);
    if (go) {
      await this.#note(upgradeOrderNote(service).write(order));
      log.warn(
        { from: order.from, to: order.to, goal: order.goal },
        'an operator changes the version of the servers',
      );
      wakeups.wake('agent upgrade');
    }
    return { ...upgradeReport(go ? order : last, cluster), plan: planOf(order, cluster) };
  }

  /** Looks after each cycle whether the switchover is due. */
  async watch(board: Pick<StatusBoard, 'next'>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { snapshot } = await board.next();
      if (snapshot !== undefined && !signal.aborted) this.#check(snapshot.facts);
    }
  }

  #check(facts: Facts): void {
    for (const service of Object.keys(facts.published ?? {})) {
      const { order, successors = [] } = upgradeStatusReport.own(facts, service).upgrade ?? {};
      if (order === undefined || successors.length === 0 || this.#deps.agent.status?.paused) continue;
      this.#switchOver(service, order.number, successors).catch((error: unknown) =>
        this.#deps.log.warn({}, `the upgrade could not note its switchover: ${messageOf(error)}`),
      );
    }
  }

  async #switchOver(service: string, number: number, successors: readonly string[]): Promise<void> {
    const because = 'the upgrade has come to the primary';
    const requested = await this.#deps.requester.request({
      cause: 'upgrade',
      occasion: number,
      because,
      successors,
    });
    if (requested !== undefined)
      await this.#note(upgradeSwitchoverNote(service).write({ number, because: requested.against }));
  }

  async #note(writes: NoteWrites): Promise<void> {
    await this.#deps.state.update((before) => withNotes(before, writes));
  }

  #read() {
    const { facts, status, assembled } = this.#deps.agent;
    if (facts === undefined || status === undefined) throw identityUnread();
    const found = assembled?.services.find(({ guards }) => guards);
    if (found === undefined)
      throw new OperatorError(
        'refused',
        'this host runs no database cluster',
        'run the command on a host of a database cluster',
      );
    const cluster = upgradeClusterOf(facts, found.name, status);
    if (cluster === undefined)
      throw new OperatorError('tempfail', 'the cluster has no primary', 'agent status');
    // An order may have been saved since the last pass.
    const current = { ...facts, state: this.#deps.state.now() };
    return {
      service: found.name,
      cluster,
      last: newerOrder(current, found.name) ?? savedOrder(current, found.name),
      incarnation: status.incarnation,
      instance: status.instance,
      now: facts.at.wall,
      hasBackups: found.backup !== undefined,
    };
  }
}
