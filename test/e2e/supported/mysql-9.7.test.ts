/** Two clusters of MySQL 9.7 on Debian sid form, are backed up, switch over, lose a host and are restored. */
import { clusterImage } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('mysql-9.7', () => clusterImage(undefined, 'mysql'));
