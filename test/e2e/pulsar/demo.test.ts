/** `npm run demo -- pulsar` forms a secure cluster, replaces a host that lost its power, and ends with its clients' count. */
import { afterAll, expect, it } from 'vitest';
import { sweepBed } from '../../../lab/bed/index.ts';
import { readRecord } from '../../../lab/bed/record.ts';
import { longMs, outputOf } from '../../support/pulsar/scripts.ts';

const name = 'demo-pulsar';
afterAll(() => sweepBed(name), 120_000);

it(
  'loses no message, and leaves nothing behind',
  async () => {
    const said = await outputOf(`npm run demo -- pulsar --name ${name}`);
    console.log(said);
    expect(said).toMatch(/seen +the next loss would be survived .* orders-4 at 10\.77\.0\.14/);
    expect(said).toMatch(
      /no message is lost +(\d{3,}) messages acknowledged, \1 of them consumed, \1 read again/,
    );
    expect(readRecord(name)).toBeUndefined();
  },
  longMs,
);
