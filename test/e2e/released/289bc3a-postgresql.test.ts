/** A PostgreSQL cluster that release 0.3.0 stored is upgraded while it is off, and changes over under load. */
import { upgradesWhileOff } from './scenarios/stopped.ts';

upgradesWhileOff('289bc3a', 'postgresql');
