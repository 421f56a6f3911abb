/** Three hosts whose agents decide and publish with the real profile. Steps, servers and the switchover are simulated. */

import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import type { UpgradeGoal, UpgradeJob } from '../../../src/model/upgrade.ts';
import { upgradeClusterOf } from '../../../src/operations/upgrade/cluster.ts';
import {
  newerOrder,
  parseProgress,
  savedOrder,
  upgradeOrderNote,
  upgradeStatusReport,
  wantedRelease,
} from '../../../src/operations/upgrade/order.ts';
import { upgradeReport } from '../../../src/operations/upgrade/report.ts';
import { orderFor } from '../../../src/operations/upgrade/request.ts';
import { ownStage } from '../../../src/services/common/desired-stage.ts';
import { mysqlProfile } from '../../../src/services/mysql/index.ts';
import type { Observed } from '../../../src/services/mysql/observed.ts';
import { withUpgrade } from '../../../src/services/mysql/upgrade/desired.ts';
import * as by from '../builders/mysql.ts';
import { inputOf, replicating, stateWith } from '../builders/mysql-stages.ts';
import { diceOf } from '../histories/dice.ts';

const input = inputOf();

class Host {
  version = '10.11.6';
  runs = true;
  /** The version that last opened its data. Undefined once the data is moved aside. */
  data: string | undefined = this.version;
  applies = true;
  isOff = false;
  /** The step that fails here, or the version that does not start. */
  fails = '';
  notes: Facts['state']['notes'] = {};
  published: JsonObject = {};
  file = '';
  job: UpgradeJob | undefined;
  readonly id: string;
  constructor(id: string) {
    this.id = id;
  }
}

export class World {
  readonly hosts = [new Host('i-1'), new Host('i-2'), new Host('i-3')] as const;
  /** Each finished step and each switchover, such as `i-2 stop`. */
  readonly log: string[] = [];
  primary: Host = this.hosts[0];
  readonly #writers = [by.writerEntry(1, 'i-1')];
  readonly #dice;
  #ms = 0;

  constructor(seed = 1) {
    this.#dice = diceOf(seed);
    for (const host of this.hosts) this.#pass(host);
  }

  facts(host: Host): Facts {
    const at = { wall: by.now.wall + this.#ms, mono: by.now.mono + this.#ms };
    const record = by.record({
      writers: [...this.#writers],
      opened: this.#writers.map(({ epoch }) => by.openedEntry(epoch)),
    });
    const status = { acknowledged: this.#writers.length, governor: { well: true, wants: [] } };
    const peers = this.hosts
      .filter((one) => one !== host)
      .map(({ id, isOff, published }) =>
        isOff ? by.silent(id) : by.peer(id, { ...status, services: { mysql: published } }),
      );
    return by.facts(host.id, {
      at,
      peers,
      roles: known(record, at),
      state: stateWith({ notes: host.notes }),
    });
  }

  promote(host: Host): void {
    this.primary = host;
    this.#writers.push(by.writerEntry(this.#writers.length + 1, host.id, { version: host.version }));
    this.log.push(`${host.id} primary`);
  }

  #seen() {
    const { id, published } = this.primary;
    const facts = this.facts(this.primary);
    const cluster = upgradeClusterOf(facts, 'mysql', { instance: id, services: { mysql: published } });
    if (cluster === undefined) throw new Error('there is no primary');
    const last = newerOrder(facts, 'mysql') ?? savedOrder(facts, 'mysql');
    return { cluster, last, incarnation: 'inc-1', instance: id, now: facts.at.wall };
  }

  get report() {
    const { last, cluster } = this.#seen();
    return upgradeReport(last, cluster);
  }

  order(goal: UpgradeGoal, to?: string, hasBackups = true): this {
    const order = orderFor({ ...this.#seen(), hasBackups }, { goal, to, backups: true });
    if (order !== undefined)
      this.primary.notes = { ...this.primary.notes, [upgradeOrderNote('mysql').key]: order };
    return this;
  }

  /** Hosts act in a random order, and a third of the steps are killed. Throws if two servers are down at once, or the primary. */
  run(turns = 220): this {
    for (let turn = 0; turn < turns; turn++) {
      this.#ms += 5_000;
      const host = this.#dice.pick(this.hosts.filter(({ isOff }) => !isOff));
      if (host.job !== undefined && this.#dice.happens(0.6)) this.#work(host, host.job);
      this.#pass(host);
      if (this.hosts.filter(({ runs }) => !runs).length > 1 || !this.primary.runs)
        throw new Error(`an outage after ${this.log}`);
    }
    return this;
  }

  #work(host: Host, { step, order }: UpgradeJob): void {
    const save = (change: object): void => {
      host.file = JSON.stringify({ ...parseProgress(host.file, order), ...change });
    };
    host.job = undefined;
    if (host.fails === step) {
      save({ failed: { step, because: 'no', remedy: 'fix it', at: by.now.wall + this.#ms } });
      return;
    }
    if (step === 'stop' || step === 'install') host.runs = false;
    if (step === 'install') {
      host.version = wantedRelease(order);
      save({ installing: host.version });
    }
    if (this.#dice.happens(0.33)) return;
    save({ done: { ...parseProgress(host.file, order).done, [step]: order.number }, failed: undefined });
    this.log.push(`${host.id} ${step}`);
  }

  #observe(host: Host, facts: Facts): Observed {
    const { id, version, runs, applies, job, file, data } = host;
    const order = savedOrder(facts, 'mysql');
    const { lagSeconds: _, ...streaming } = replicating({
      host: by.addressOf(this.primary.id),
      retrieved: '0-9-9',
    });
    const replication = {
      ...streaming,
      ...(applies ? { lagSeconds: 0 } : ({ sql: 'stopped', applierError: 'no such type' } as const)),
    };
    const role = host === this.primary ? { readOnly: false } : { readOnly: true, replication };
    return {
      ...by.observed(id),
      datadir: known(data === undefined ? by.emptyDatadir() : by.marked(id), facts.at),
      unit: known(
        by.unit({ active: runs ? 'active' : host.fails === version ? 'failed' : 'inactive' }),
        facts.at,
      ),
      server: runs
        ? known(by.server(id, { version, executed: '0-9-5', ...role }), facts.at)
        : unknown('it is down'),
      ...(order && {
        upgrade: known({ runs: job !== undefined, progress: parseProgress(file, order) }, facts.at),
      }),
    };
  }

  #pass(host: Host): void {
    const facts = this.facts(host);
    const observed = this.#observe(host, facts);
    host.published = mysqlProfile.publish(input, observed, facts);
    const [own, upgrade] = withUpgrade(input, { ...facts, published: { mysql: host.published } }, observed, [
      ownStage(input, [], []),
    ]);
    if (own?.wants.some(({ kind }) => kind === 'do')) host.data = undefined;
    if (own?.wants.length === 0 && !host.runs) {
      if ((host.data ?? '') > host.version)
        throw new Error(`${host.version} opens data of ${host.data} after ${this.log}`);
      host.data = host.version;
      host.runs = host.fails !== host.version;
    }
    for (const { step } of upgrade?.wants.filter((want) => want.kind === 'do') ?? []) {
      if (step.kind === 'state.note') host.notes = { ...host.notes, ...step.notes };
      if (step.kind === 'command.run') host.job = JSON.parse(step.argv.at(-1) ?? '');
    }
    const successor = this.hosts.find(
      ({ id }) => id === upgradeStatusReport.decode(host.published).upgrade?.successors[0],
    );
    if (successor !== undefined) this.promote(successor);
  }
}
