/** Events, tables and privileges on real MariaDB servers. */
import { describeContents } from '../../support/mysql/contents-suite.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

describeContents('MariaDB', mariadbPrograms, true);
