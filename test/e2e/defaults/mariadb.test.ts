/** Clients find the safe defaults in a MariaDB cluster with the manual's shortest configuration. */
import { findsTheDefaults } from './scenarios/shortest.ts';

findsTheDefaults('mariadb');
