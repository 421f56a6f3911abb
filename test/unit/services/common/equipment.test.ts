/** What a replica publishes of its differences from the primary. */
import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import { type Equipment, publishEquipment } from '../../../../src/services/common/replication/equipment.ts';
import * as by from '../../../support/builders/mysql.ts';

const bare: Equipment = { offers: [], needs: [], missing: [], zones: 600, settings: { a: '1' } };
const roles = known(by.record({ writers: [by.writerEntry(1, 'i-2')], opened: [by.openedEntry(1)] }), by.now);

const ofPrimary = (version: string): JsonObject => ({
  version,
  ...publishEquipment(
    'mysql',
    by.facts('i-2', { roles }),
    { ...bare, needs: ['plugin x'] },
    { readOnly: false },
  ),
});

const ofReplica = (primary: JsonObject | undefined, before: JsonObject, own = bare) => {
  const peers = [primary ? by.peer('i-2', { services: { mysql: primary } }) : by.silent('i-2')];
  const facts = by.facts('i-1', { roles, peers, publishedBefore: { mysql: before } });
  return publishEquipment('mysql', facts, own, { readOnly: true });
};

it.each([
  ['10.11.6-MariaDB', '10.11.18-MariaDB'],
  ['17 (17.10)', '17 (17.12)'],
])('names what %s lacks of %s, and the settings that differ', (version, primary) => {
  const own = { ...bare, zones: 0, settings: { a: '2', b: '1' } };
  expect(ofReplica(ofPrimary(primary), { version }, own)).toEqual({
    lacks: ['plugin x', 'time zones'],
    differs: ['a', 'b'],
  });
});

it('compares nothing with another series', () => {
  expect(ofReplica(ofPrimary('10.11.6'), { version: '11.8.3' })).toEqual({});
});

it('still lacks it when the primary is lost', () => {
  expect(ofReplica(undefined, { version: '10.11.6', lacks: ['plugin x'] })).toEqual({ lacks: ['plugin x'] });
});
