/** What an agent publishes about its server's backlog, and about the commits that it delays. It does not wait for a pass. Pure. */
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';

export const backlogReport = declareReport("A database server's backlog, as of the last seconds", {
  applySeconds: field.number('on a replica that replicates: how long it needs to apply what it has received'),
  applyStalled: field.flag('it has a backlog, and has applied nothing for 5 s'),
  fallsBehind: field.flag('it applies all the time, and its backlog grows'),
  commitDelayMs: field.number('on the primary: by how much its agent delays commits, for `max_backlog`'),
  delayedFor: field.text('the instance whose backlog is the reason'),
  maxBacklogSeconds: field.number('its option `max_backlog`, or the default'),
});
