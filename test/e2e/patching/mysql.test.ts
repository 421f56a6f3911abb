/** A MySQL cluster gets a new image, under one ledger. */

import { expect } from 'vitest';
import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { registerImage } from '../../../lab/cluster/new-images.ts';
import { dataOf } from '../../support/failover/waiting-commit.ts';
import {
  backupTarget,
  beginJourney,
  endJourney,
  firstBackup,
  form,
  life,
  roles,
} from '../../support/journey/database.ts';
import { expectRolledOut, rollOut } from '../../support/journey/new-image.ts';
import { operate } from '../../support/journey/steps.ts';

const yaml = hurried(withoutOrchestrator(agentYaml, `backup: { target: ${backupTarget} }`));

const step = beginJourney({ name: 'patching-mysql', server: 'mysql', yaml });

step('three blank hosts form a cluster, and make a backup', async () => {
  await form();
  await firstBackup();
});

step('an operator gives every host a new image, with one switchover and no copy', async () => {
  const made = () => Promise.all(life.hosts.map(async (host) => (await dataOf(host)).created));
  const before = await made();
  const image = await registerImage(life.cluster);
  expect(await rollOut(life.cluster, image)).toContain('1 switchover');
  await expectRolledOut(life.cluster, image);
  const [, one] = await roles();
  expect(await operate(one, 'root check')).toContain('the cluster can spare this host');
  expect(await made()).toEqual(before);
});

endJourney();
