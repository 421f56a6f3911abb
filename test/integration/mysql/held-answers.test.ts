/** A real MariaDB answers no cancelled commit that its voter lacks, by rules in the real kernel. */
import { mariadbServers } from '../../support/answers/servers.ts';
import { describeHeldAnswers } from '../../support/answers/suite.ts';

describeHeldAnswers(mariadbServers);
