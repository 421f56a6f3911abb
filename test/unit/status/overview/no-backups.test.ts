/** A database without a backup target is told so, and stays healthy. */
import { expect, it } from 'vitest';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import { inputIn } from '../../../support/overview/states.ts';

const seen = (profile: string, options = {}) =>
  overviewOf({ ...inputIn({}), configured: [{ profile, options }] });
const noBackups = expect.stringContaining('there are no backups: set the option backup.target');

it.each(['mysql', 'postgresql'])('says that %s has no backups, until it has a target', (profile) => {
  expect(seen(profile)).toMatchObject({ outcome: 'pass', remarks: expect.arrayContaining([noBackups]) });
  expect(seen(profile, { backup: { target: '/b' } }).remarks ?? []).not.toContainEqual(noBackups);
});

it('says nothing of a service that can have none', () => {
  expect(seen('router').remarks ?? []).not.toContainEqual(noBackups);
});
