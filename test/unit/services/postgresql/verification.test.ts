/** When a member's server demands certificates of the others. */
import { expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import type { MemberSeen } from '../../../../src/services/postgresql/cluster/observed.ts';
import {
  publishVerification,
  withVerification,
} from '../../../../src/services/postgresql/cluster/verification.ts';
import { wholeFile } from '../../../../src/services/postgresql/edits.ts';
import type { TlsSeen } from '../../../../src/services/postgresql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, Sample } from './sample.ts';

const clusterWith = (order: 'absent' | 'ok') =>
  ({
    certificate: { material: {}, isOnDisk: true },
    files: known({ order: { kind: order } }, by.now),
  }) as MemberSeen;

const memberOf = (defaults: number): Sample => {
  const sample = new Sample();
  sample.texts = { settings: '', hba: '' };
  sample.disk = {
    marker: { kind: 'ok', value: { v: 1, profile: 'postgresql', service: 'db', id: '', defaults } },
  };
  sample.seen = {
    tls: {} as TlsSeen,
    cluster: clusterWith('absent'),
  };
  return sample;
};

/** Writes the member's lines, beside a peer with that posture. */
const demands = (sample: Sample, posture: string | null, options = {}): boolean => {
  const facts = by.facts('i-1', {
    peers: [by.peer('i-2', { services: { db: { memberCertificate: posture } } })],
  });
  const lines = withVerification(inputOf(options), facts, sample.observed, {
    settings: {},
    hba: [],
    ident: [],
  });
  sample.texts.settings = wholeFile(Object.values(lines.settings));
  sample.texts.record = JSON.stringify({ ...lines, corrections: 0, restarts: 0 });
  return 'ssl_ca_file' in lines.settings;
};

it('new data waits until all members present one, and no host that joins later ends it', () => {
  const sample = memberOf(4);
  expect([null, 'none', 'presents', 'none', null].map((posture) => demands(sample, posture))).toEqual([
    false,
    false,
    true,
    true,
    true,
  ]);
});

it('a member whose files pg_rewind has emptied does not pass for one with its own authority', () => {
  const sample = memberOf(4);
  demands(sample, 'presents');
  sample.texts.settings = '';
  const publishedWith = (order: 'absent' | 'ok') => {
    sample.seen = { ...sample.seen, cluster: clusterWith(order) };
    return publishVerification(inputOf({}), by.facts('i-1'), sample.observed);
  };
  expect(publishedWith('ok')).toEqual({ memberCertificate: 'demands' });
  expect(publishedWith('absent')).toEqual({ memberCertificate: 'refuses' });
});

it('data of any age demands them without the option', () => {
  expect(demands(memberOf(3), 'demands', {})).toBe(true);
});

it('the authority stays until the rules can be taken out', () => {
  const sample = memberOf(4);
  demands(sample, 'presents');
  sample.undecodable = 'hba';
  expect(demands(sample, 'none', { verify_members: false })).toBe(true);
  sample.undecodable = undefined;
  expect(demands(sample, 'none', { verify_members: false })).toBe(false);
});
