/** Declared databases and users on real MySQL servers. By default mariadb-declared.test.ts runs the same steps on MariaDB. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { describeDeclared } from './scenarios/declared.ts';

describeDeclared('MySQL', imagePrograms);
