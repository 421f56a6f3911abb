/** Two clusters of PostgreSQL 18 on Debian sid form, are backed up, switch over, lose a host and are restored. */
import { postgresql18Image } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('postgresql-18', postgresql18Image);
