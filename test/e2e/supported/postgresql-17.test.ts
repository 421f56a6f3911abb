/** Two clusters of PostgreSQL 17 on Debian 13 form, are backed up, switch over, lose a host and are restored. */
import { clusterImage } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('postgresql-17', () => clusterImage(undefined, 'postgresql'));
