/** Which of a PostgreSQL primary's synchronous standbys are no voters. */
import { expect, it } from 'vitest';
import type { Voter } from '../../../../src/model/roles.ts';
import { standbyName } from '../../../../src/services/postgresql/cluster/connection.ts';
import { replicator } from '../../../../src/services/postgresql/cluster/places.ts';
import { outsideStandbys } from '../../../../src/services/postgresql/premises/findings.ts';

const voters = [{ instance: 'i-2', address: '10.0.0.2' }] as Voter[];
const member = { name: standbyName('i-2'), role: replicator, address: '10.0.0.2' };
const translated = { ...member, address: '172.16.0.2' };

it.each([
  ['a voter alone', [member], undefined],
  ['a voter whose old connection lingers', [member, member], undefined],
  ['a voter behind a translated address', [translated], undefined],
  ['a copy of a member on another host', [member, { ...member, address: '10.0.0.9' }], '10.0.0.9'],
  ["another role on the voter's own host", [member, { ...member, role: 'cdc' }], '10.0.0.2'],
  ['another role while no voter is connected', [{ ...translated, role: 'cdc' }], '172.16.0.2'],
  [
    'a name in upper case behind translated addresses',
    [translated, { ...member, name: member.name.toUpperCase(), address: '172.16.0.9' }],
    '172.16.0.2, 172.16.0.9',
  ],
])('%s', (_, standbys, where) => {
  expect(outsideStandbys({ standbys }, voters)[0]?.where).toBe(where);
});
