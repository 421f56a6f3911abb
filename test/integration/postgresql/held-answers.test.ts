/** A real PostgreSQL answers no cancelled commit that its voter lacks, by rules in the real kernel. */
import { postgresqlServers } from '../../support/answers/servers.ts';
import { describeHeldAnswers } from '../../support/answers/suite.ts';

describeHeldAnswers(postgresqlServers);
