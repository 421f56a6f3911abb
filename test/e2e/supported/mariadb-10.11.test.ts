/** Two clusters of MariaDB 10.11 on Debian 12 form, are backed up, switch over, lose a host and are restored. */
import { clusterImage } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('mariadb-10.11', () => clusterImage());
