/** Two clusters of MySQL 8.4 on Debian 12 form, are backed up, switch over, lose a host and are restored. */
import { mysql84Image } from '../../../lab/series/image.ts';
import { describeSeries } from './scenarios/life.ts';

describeSeries('mysql-8.4', mysql84Image);
