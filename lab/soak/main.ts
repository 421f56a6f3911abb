/**
 * `npm run soak [-- --seed N] [--rounds N]`, `npm run soak -- replace|faults|pressure|restores|tables|moving-in|settings|fuzz …`: what takes too long for CI.
 * Exits with 1 if a check fails.
 */
import { playMovingIn } from '../../test/support/histories/moving-in.ts';
import { playHistory } from '../../test/support/histories/play.ts';
import { playTables } from '../../test/support/histories/tables.ts';
import { playFaults } from './faults.ts';
import { playFuzz } from './fuzz.ts';
import { playOrders } from './orders.ts';
import { playPressure } from './pressure.ts';
import { isForPulsar, playPulsarFaults } from './pulsar.ts';
import { replaceAll } from './replace.ts';
import { playRestores } from './restores.ts';
import { playSettings } from './settings.ts';

const [command = '', ...rest] = process.argv.slice(2);
const named = new Map([
  ['replace', replaceAll],
  ['faults', isForPulsar(rest) ? playPulsarFaults : playFaults],
  ['pressure', playPressure],
  ['restores', (args: readonly string[]) => playRestores(playHistory, args)],
  ['tables', (args: readonly string[]) => playRestores(playTables, args)],
  ['moving-in', (args: readonly string[]) => playRestores(playMovingIn, args)],
  ['settings', playSettings],
  ['fuzz', playFuzz],
]).get(command);
const stands = await (named === undefined ? playOrders(process.argv.slice(2)) : named(rest));
process.exit(stands ? 0 : 1);
