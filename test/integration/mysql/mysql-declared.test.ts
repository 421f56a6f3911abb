/** Declared databases and users on real MySQL servers. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { describeDeclared } from './scenarios/declared.ts';

describeDeclared('MySQL', imagePrograms);
