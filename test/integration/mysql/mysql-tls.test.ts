/** TLS on real servers of MySQL. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { describeTls } from './scenarios/tls.ts';

describeTls('MySQL', imagePrograms);
