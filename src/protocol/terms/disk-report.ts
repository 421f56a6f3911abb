/** What an agent publishes about its server's disk and commits. It is current in every answer, even while a pass hangs. Pure. */
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';

export const diskReport = declareReport("A database server's disk and commits, as of the last second", {
  diskPath: field.text('the directory of its data'),
  diskFreeBytes: field.number('the room on the fullest of its disks'),
  diskBytes: field.number('the size of that disk'),
  diskBytesPerSecond: field.number('what the disk of its data has read and written in the last half minute'),
  diskStalled: field.flag('its disk has completed no write for some seconds, although one waits'),
  asksDiskTests: field.flag('on the primary: its disk may be stalled, so the others are to test theirs'),
  diskTested: field.flag('its disk has just completed a test write'),
  commitsHang: field.text('on the primary: why commits hang: `stalled`, `full`, `replicas`, `lock` or `log`'),
  resigned: field.number('the epoch that it has given up, because its disk is stalled or full'),
});
