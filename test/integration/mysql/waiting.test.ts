/** Real servers whose commits wait for replicas. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { describeWaiting } from '../../support/mysql/waiting-suite.ts';

describeWaiting('MariaDB', mariadbPrograms);
describeWaiting('MySQL', imagePrograms);
