/** Events, tables and privileges on real MySQL servers. */

import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { describeContents } from './scenarios/contents.ts';

describeContents('MySQL', imagePrograms, false);
