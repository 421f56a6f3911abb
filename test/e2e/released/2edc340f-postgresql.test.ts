/** A PostgreSQL cluster that release 0.6.0 stored is upgraded host by host under load, and loses a host before and after its change-over. */
import { upgradesHostByHost } from './scenarios/rolling.ts';

upgradesHostByHost('2edc340f', 'postgresql');
