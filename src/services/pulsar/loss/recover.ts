/** Brings a kept volume's bookie back: orders the daemon to run it, and follows the copying. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeWork } from '../../../cluster/reports/ledgers.ts';
import { OperatorError } from '../../../model/errors.ts';
import { unitOf } from '../../common/observe.ts';
import type { UnitPlaces } from '../../common/places.ts';
import { Counter } from '../bookkeeper/copies/counter.ts';
import { workOf } from '../bookkeeper/copies/pace.ts';
import { exitCauseOf } from '../bookkeeper/exit-cause.ts';
import {
  type KeptOrder,
  keptCopyingUnit,
  keptUnit,
  orderPath,
  parseOrder,
} from '../bookkeeper/kept/order.ts';
import type { BookkeeperOptions } from '../bookkeeper/options.ts';
import { placesOf } from '../bookkeeper/places.ts';
import { isRegistered, registryOf, registryPaths } from '../bookkeeper/registry.ts';
import { type KeptDirectory, orderOf } from './kept-order.ts';
import { directoriesOn, type KeptHost, runOnHost, unmountKept } from './kept-volumes.ts';
import type { Ledgers } from './open.ts';

export interface Recovery extends KeptHost {
  readonly ledgers: Ledgers;
  readonly options: BookkeeperOptions;
  /** Starts a cycle of the daemon. */
  readonly wake: () => Promise<unknown>;
  readonly doing: (line: string) => void;
}

const pollMs = 2_000;

const presentOrder = async ({ ports }: KeptHost): Promise<KeptOrder | undefined> =>
  parseOrder(await ports.files.read(orderPath));

const unitState = ({ ports, signal }: KeptHost, { unitName }: UnitPlaces) =>
  unitOf(ports.units, unitName, { signal, deadlineMs: 30_000 });

const causeOf = async ({ ports, signal }: KeptHost, { unitName }: UnitPlaces): Promise<string> =>
  exitCauseOf(await ports.units.journal(unitName, 200, { signal, deadlineMs: 30_000 })) ??
  `see journalctl -u ${unitName}`;

const progressOf = async (recovery: Recovery, counter: Counter, bookie: string): Promise<string> => {
  const { read, lines } = recovery.ledgers;
  const registry = registryOf(await read(registryPaths()));
  if (!registry.known.includes(bookie)) return `stopping ${bookie}`;
  if (!registry.readOnly.includes(bookie)) return `starting ${bookie}`;
  if ((await unitState(recovery, keptCopyingUnit)).active === 'failed')
    return `the copying failed, and is tried again: ${await causeOf(recovery, keptCopyingUnit)}`;
  await counter.refresh(registry, read);
  await counter.sizes.measure(registry, read, lines);
  const { groups = [], rate } = counter.count(registry) ?? {};
  return `its copies count again; ${describeWork(
    workOf(
      groups.filter(({ named }) => named.includes(bookie)),
      rate,
    ),
  )}`;
};

const follow = async (
  recovery: Recovery,
  { bookie }: KeptOrder,
  earlier: string | undefined,
): Promise<void> => {
  const counter = new Counter();
  for (let said = ''; (await presentOrder(recovery)) !== undefined;) {
    const { active, invocation } = await unitState(recovery, keptUnit);
    const line = await progressOf(recovery, counter, bookie).catch(() => 'ZooKeeper does not answer');
    if (active === 'failed' && invocation !== earlier) {
      await recovery.ports.files.remove(orderPath);
      const cause = await causeOf(recovery, keptUnit);
      throw new OperatorError(
        'refused',
        `${bookie} exited: ${cause}`,
        'correct that, and run the same command again',
      );
    }
    if (line !== said) recovery.doing(line);
    said = line;
    await sleep(pollMs, undefined, { signal: recovery.signal });
  }
};

const orderFor = async (recovery: Recovery, volumes: readonly string[]): Promise<KeptOrder> => {
  const { registry } = recovery.ledgers.view;
  const found: KeptDirectory[] = [];
  for (const volume of volumes) found.push(...(await directoriesOn(recovery, volume, recovery.ledgers.read)));
  const order = orderOf(found, registry, recovery.options.port + 1);
  const present = await presentOrder(recovery);
  if (present !== undefined && present.bookie !== order.bookie)
    throw new OperatorError(
      'refused',
      `this host is bringing ${present.bookie} back`,
      'wait for that, or use another host',
    );
  if (present === undefined && isRegistered(order.bookie, registry))
    throw new OperatorError(
      'refused',
      `${order.bookie} is registered as running`,
      'if its host was lost just now, try again in a minute',
    );
  return present ?? order;
};

/** Without `goes` it only examines the volumes. If it is interrupted, the daemon goes on, and a second run follows that. */
export const recoverFrom = async (
  recovery: Recovery,
  volumes: readonly string[],
  goes: boolean,
): Promise<KeptOrder> => {
  try {
    const order = await orderFor(recovery, volumes);
    if (!goes) return order;
    const { user } = placesOf(recovery.options);
    const before = await unitState(recovery, keptUnit);
    if ((await presentOrder(recovery)) === undefined) {
      // The user may have had another number in the lost host's image.
      await runOnHost(recovery, [
        'chown',
        '-R',
        `${user}:${user}`,
        ...[...order.journal, ...order.ledgers].map(({ source }) => source),
      ]);
      await recovery.ports.files.write({
        path: orderPath,
        mode: 0o600,
        owner: 'root',
        group: 'root',
        content: [JSON.stringify(order)],
      });
    }
    await recovery.wake();
    await follow(recovery, order, before.active === 'failed' ? before.invocation : undefined);
    return order;
  } finally {
    if (!recovery.signal.aborted && (await presentOrder(recovery)) === undefined) await unmountKept(recovery);
  }
};
