/** The record of a lab, written by hand, and what the profile sees of a server's replication. */

import { lastKnown } from '../../../src/model/reading.ts';
import { encode } from '../../../src/protocol/record/entries.ts';
import type { Observed, ReplicationState } from '../../../src/services/mysql/observed.ts';
import { openedEntry, writerEntry } from '../builders/mysql.ts';
import type { LabHost } from './host.ts';
import type { Lab } from './lab.ts';

const observed = async (host: LabHost): Promise<Observed> =>
  (await host.look()).observed['mysql'] as Observed;

export const replicationOf = async (host: LabHost): Promise<ReplicationState | undefined> =>
  lastKnown((await observed(host)).server)?.value.replication;

/** As if the agent of this host had claimed and activated the epoch. */
export const recordOpened = async (lab: Lab, epoch: number, host: LabHost): Promise<void> => {
  const marker = lastKnown((await observed(host)).datadir)?.value.marker;
  if (marker?.kind !== 'ok') throw new Error('no marker');
  const holder = { instance: host.id, server: marker.value.server };
  for (const { key, value } of [
    encode.writer(writerEntry(epoch, host.id, { holder })),
    encode.opened({ ...openedEntry(epoch), previousClosed: 'lease' }),
  ])
    lab.world.store.set(key, value);
};
