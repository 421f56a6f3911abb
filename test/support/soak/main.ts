/**
 * `npm run soak [-- --seed N] [--rounds N]`, `npm run soak -- replace [--server mariadb|mysql] [--gb N]`: what takes too long
 * for CI. Ends with 1 when something is not as it should be.
 */
import { playOrders } from './orders.ts';
import { replaceAll } from './replace.ts';

const [command, ...rest] = process.argv.slice(2);
const stands = await (command === 'replace' ? replaceAll(rest) : playOrders(process.argv.slice(2)));
process.exitCode = stands ? 0 : 1;
