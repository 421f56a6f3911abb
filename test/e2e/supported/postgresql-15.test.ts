/** Two clusters of PostgreSQL 15 on Debian 12 form, are backed up, switch over, lose a host and are restored. */
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('postgresql-15', updatablePostgresqlImage);
