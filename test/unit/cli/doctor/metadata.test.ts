/** What the doctor says of the services' access to the instance metadata, on a kernel that enforces systemd's filters. */
import { expect, it } from 'vitest';
import { type MetadataProbeDeps, metadataProbe } from '../../../../src/cli/doctor/privileges.ts';
import type { BoundService } from '../../../../src/engine/profile/bind.ts';
import type { MetadataDecision } from '../../../../src/model/instance-metadata.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { config, facts } from '../../../support/builders/mysql.ts';
import { FakeProcesses } from '../../../support/fakes/machine.ts';

const finding = (given: Partial<MetadataDecision>, stdout = '', more: Partial<MetadataProbeDeps> = {}) => {
  const decision = { user: 'postgres', others: 'allow', ...given };
  const collector = { base: async () => facts('i-1'), observe: async () => facts('i-1') };
  const service = { name: 'db', instanceMetadata: () => decision } as unknown as BoundService;
  const processes = new FakeProcesses().on('systemctl show', { stdout });
  const deps = { processes, collector, config: config(), credentialsFor: async () => ({}), ...more };
  return metadataProbe(deps, [service], emptyState).ask(new AbortController().signal);
};

const both = '169.254.169.254/32 fd00:ec2::254/128';

it.each([
  [both, '', 'ok', 'denied to db'],
  ['169.254.169.254/32', '', 'warn', 'open to db'],
  [both, '169.254.0.0/16', 'warn', 'open to db'],
  [both, '10.0.0.0/8', 'ok', 'denied to db'],
])('a unit that denies "%s" and allows "%s" is %s', async (denies, allows, outcome, words) => {
  const shown = `IPAddressDeny=${denies}\nIPAddressAllow=${allows}\n`;
  expect(await finding({ unit: 'db.service', access: 'deny', by: 'option' }, shown)).toMatchObject({
    outcome,
    found: expect.stringContaining(words),
  });
});

it('names the feature for which a service has access', async () => {
  expect(await finding({ unit: 'db.service', access: 'allow', by: 'feature', feature: 'backups' })).toEqual({
    outcome: 'ok',
    found: 'allowed to db for backups',
  });
});

it('warns of local users that a cluster allows, and of rules that are not loaded', async () => {
  const firewall = { hasRules: false, isOpen: false, uids: { root: 0, postgres: 101 } };
  const allowed = { unit: 'db.service', access: 'allow', by: 'option', firewall } as const;
  expect(await finding(allowed)).toMatchObject({
    outcome: 'warn',
    remedy: expect.stringContaining('write host.instance_metadata: deny'),
  });
  expect(await finding({ ...allowed, others: 'deny' })).toMatchObject({
    outcome: 'warn',
    found: expect.stringContaining('not loaded'),
  });
});

it.each([
  ['postgres', 'ok', 'denied to db; denied to local users'],
  ['root', 'warn', expect.stringContaining('open to db')],
])(
  'a service that runs as %s without its rule is %s where nftables keeps local users out',
  async (user, outcome, found) => {
    const firewall = { hasRules: true, isOpen: false, uids: { root: 0, postgres: 101 } };
    const processes = new FakeProcesses()
      .on('nft list', { stdout: 'meta skuid != 0 reject' })
      .on('systemctl show', {});
    const decision = {
      unit: 'db.service',
      user,
      access: 'deny',
      by: 'default',
      others: 'deny',
      firewall,
    } as const;
    expect(await finding(decision, '', { processes })).toMatchObject({ outcome, found });
  },
);
