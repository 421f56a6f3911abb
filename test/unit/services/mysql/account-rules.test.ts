import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { requirementFor } from '../../../../src/services/mysql/accounts/rules.ts';

const verifying = {
  verifies: 'identity',
  trusts: ['a'],
  serves: ['a'],
  unnamed: false,
  requires: false,
  leaves: false,
};
const member = (allows: string, serverTls: JsonObject = { ...verifying, presents: 'a' }) => ({
  mysql: { dialect: 'mariadb', version: '10.11', serverTls, logins: { allows, switches: false } },
});
const ready = member('x509');
const plainOrchestrator = {
  sqlClient: { verifies: 'none', trusts: [] },
  logins: { presents: 'none', current: true },
};

it.each([
  ['is ready', ready, 'x509', 'x509'],
  ['does not answer', undefined, 'none', 'x509'],
  [
    'has just booted',
    { mysql: { dialect: 'mariadb', logins: { allows: 'x509', switches: false } } },
    'none',
    'x509',
  ],
  ['was repointed without TLS', member('x509', { ...verifying, replicates: 'none' }), 'none', 'x509'],
  ['has a certificate only for servers', member('ssl', verifying), 'ssl', 'ssl'],
  ['opts out', member('none'), 'none', 'none'],
  ['runs its server without a certificate', member('x509', { ...verifying, serves: [] }), 'none', 'none'],
  ['runs Orchestrator without TLS', { ...ready, orchestrator: plainOrchestrator }, 'none', 'none'],
  ['reports nothing of its logins', { mysql: { dialect: 'mariadb' } }, 'none', 'none'],
])('sets the requirement while a member %s', (_, third, fromNone, fromX509) => {
  expect(requirementFor([ready, ready, third], 'mysql', 'none')).toBe(fromNone);
  const joined = third && { ...third, mysql: { ...third.mysql, lagSeconds: 0 } };
  expect(requirementFor([ready, ready, joined], 'mysql', 'x509')).toBe(fromX509);
});

it('keeps the requirement while a blank host joins, whose server has no certificate yet', () => {
  const joining = member('x509', { ...verifying, serves: [] });
  expect(requirementFor([ready, ready, joining], 'mysql', 'x509')).toBe('x509');
});
