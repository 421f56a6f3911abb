/** MariaDB with its temporary copies on the data volume, and with another id of its user. */
import { dataVolumeScenario } from './scenarios/data-volume.ts';

dataVolumeScenario('mariadb');
