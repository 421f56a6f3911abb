/** Two clusters of PostgreSQL 18 on Debian sid form, are backed up, switch over, lose a host and are restored. */
import { withAgent } from '../../../lab/bed/index.ts';
import { postgresqlPackages } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('postgresql-18', async () => withAgent(await postgresqlPackages(18)));
