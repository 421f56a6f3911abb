/** A failover while a replica sets its replication up again. */
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { describeChangingReplica } from './scenarios/lossless.ts';

describeChangingReplica('MariaDB', mariadbPrograms);
describeChangingReplica('MySQL', imagePrograms);
