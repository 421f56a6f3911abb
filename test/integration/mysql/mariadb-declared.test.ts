/** Declared databases and users on real MariaDB servers. */
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { describeDeclared } from './scenarios/declared.ts';

describeDeclared('MariaDB', mariadbPrograms);
