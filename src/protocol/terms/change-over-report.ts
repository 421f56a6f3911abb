/** What a database's agent publishes about its cluster's change-over (the change-over rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { type MaintenanceWindow, windowAt } from '../../model/maintenance.ts';
import { declareReport, type Published } from '../../model/report.ts';
import { changeOverTask, type RoleRecord } from '../../model/roles.ts';
import { hasSafeDefaults } from '../record/change-over.ts';

/** In the order in which they take effect. */
export const changes = ['lossless', 'failover', 'acknowledgements', 'tls'] as const;
export type Change = (typeof changes)[number];

export const changeOverReport = declareReport("A database's change-over to the present defaults", {
  coming: z
    .array(z.enum(changes))
    .readonly()
    .describe('what it would change on this host; absent once it has begun'),
  comingIn: z
    .object({ opens: z.number(), closes: z.number() })
    .describe('the maintenance window that is open, or else the next, Unix ms'),
  restartsToChange: field.flag('it has begun, and the server has to restart for it'),
  keepsCertificate: field.flag(
    'the adopted data gets no TLS by default: clients may pin a certificate of its own',
  ),
  awaitsLossless: field.flag('the agent does not vote, because commits have yet to become lossless'),
});

/** For each change, the setting that a host would have with that record. */
export type Settings = (record: RoleRecord) => { readonly [change in Change]?: unknown };

/** Compares the settings under the record with those after its change-over, so that no second list of defaults is needed. */
export const publishComing = (
  record: RoleRecord | undefined,
  settingsOf: Settings,
  window: MaintenanceWindow | undefined,
  now: number,
): Published => {
  if (record === undefined || hasSafeDefaults(record)) return {};
  const before = settingsOf(record);
  const after = settingsOf({
    ...record,
    once: [{ v: 1, service: changeOverTask, epoch: 1, instance: '', at: '', tls: true }],
  });
  const coming = changes.filter((change) => before[change] !== after[change]);
  return changeOverReport.write({
    coming,
    comingIn: coming.length > 0 ? window && windowAt(window, now) : undefined,
  });
};
