/** A MariaDB cluster that release 0.4.0 stored is upgraded while it is off, and changes over under load. */
import { upgradesWhileOff } from './scenarios/stopped.ts';

upgradesWhileOff('f03c596', 'mariadb');
