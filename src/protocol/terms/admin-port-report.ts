/** What an agent publishes about its way into a full MariaDB or MySQL. Pure. */
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';

export const adminPortReport = declareReport('The admin port of a MariaDB or MySQL server', {
  adminPort: field.flag('its agent gets in when all connections are in use'),
});
