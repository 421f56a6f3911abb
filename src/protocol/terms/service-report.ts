/** The fields that any service may publish. Pure. */

import * as z from 'zod';
import { cloneRecordSchema } from '../../model/clone-record.ts';
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';
export const serviceReport = declareReport('Any service', {
  version: field.text('the version that the running program reports'),
  spare: field.flag('the host has the service configured, and runs no server of it'),
  drained: field.flag('its server is out of service for good, and holds nothing that is needed'),
  onlyRoutes: field.flag('it is a router, which a primary on this host does not need'),
  crashes: field.number('how often systemd has restarted it after a crash'),
  startedAt: field.number('when it started after the last crash, Unix ms'),
  deniesMetadata: field.flag(
    'it is kept from the instance metadata by default; a host that joins does the same',
  ),
  dataId: z
    .string()
    .nullable()
    .describe('changes when its data is recreated, so that tasks run again; null while unknown'),
  clone: cloneRecordSchema.describe(
    'its data began as that of another cluster: which, when, and what was turned off',
  ),
  keysPending: field.flag('it does not use the present values of the secret yet, so a rotation waits'),
  pendingLogins: field.list('the declared users that cannot log in yet; dependent services wait for them'),
  urlsAskForTls: field.flag('the URLs that it offers to dependent services ask for TLS by default'),
  userKeys: field.list("the keys of the secret that hold the logins of MySQL's declared users"),
  passwordKeys: field.list("the keys of the secret that hold the passwords of PostgreSQL's declared users"),
});
