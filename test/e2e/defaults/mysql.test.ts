/** Clients find the safe defaults in a MySQL cluster with the manual's shortest configuration. */
import { findsTheDefaults } from './scenarios/shortest.ts';

findsTheDefaults('mysql');
