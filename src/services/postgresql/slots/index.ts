/** What a cluster's member does for logical slots. It changes nothing while no slot has `failover`. Pure. */
import type { ServerWatch } from '../../../model/server-watch.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { stagesFor } from '../../common/desired-stage.ts';
import { evenFull, evenPaused } from '../../common/wants.ts';
import { memberPlacesOf } from '../cluster/places.ts';
import type { Present } from '../cluster/present.ts';
import { serverOf } from '../cluster/reports.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { copyWants } from './desired-copies.ts';
import { receiverWants } from './desired-receivers.ts';

/** Each exists only while it has work, and its failure delays no other. */
export const failoverSlotStages = (present: Present): readonly DesiredStage[] =>
  Object.entries({ 'receiver-slots': receiverWants, 'slot-copies': copyWants }).flatMap(([part, wantsOf]) => {
    const { service } = present.input;
    const stage = `${service}/${part}`;
    const wants = wantsOf({ ...present, stage });
    return stagesFor(service, stage, wants.map(evenPaused).map(evenFull));
  });

/** Its answer changes when a failover slot or a copy comes or goes, and when a receiver does. */
const query = `SELECT slot_name, temporary, invalidation_reason, state FROM pg_replication_slots
  LEFT JOIN pg_stat_get_wal_senders() ON pid = active_pid AND NOT failover WHERE failover OR slot_name ~ '__rx$' ORDER BY slot_name`;

export const slotWatches = (input: Input, observed: Observed): readonly ServerWatch[] =>
  serverOf(observed)?.slotState.canSync
    ? [{ name: 'slots', target: memberPlacesOf(input).target, queries: [query] }]
    : [];
