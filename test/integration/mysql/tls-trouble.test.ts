/** Expired certificates and an unreadable secret. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { describeTlsTrouble } from './scenarios/tls-trouble.ts';

describeTlsTrouble('MariaDB', mariadbPrograms);
describeTlsTrouble('MySQL', imagePrograms);
