/** Two clusters of MariaDB 11.8 on Debian 13 form, are backed up, switch over, lose a host and are restored. */
import { debian13Image } from '../../../lab/cluster/images.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('mariadb-11.8', debian13Image);
