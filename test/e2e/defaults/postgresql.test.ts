/** Clients find the safe defaults in a PostgreSQL cluster with the manual's shortest configuration. */
import { findsTheDefaults } from './scenarios/shortest.ts';

findsTheDefaults('postgresql');
