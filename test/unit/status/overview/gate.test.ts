/** Status names a member whose kernel could not end a lease, without calling the cluster unwell. */
import { expect, it } from 'vitest';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import { inputIn } from '../../../support/overview/states.ts';

it('names the host, the cause and the remedy', () => {
  const { outcome, remarks = [] } = overviewOf(inputIn({}));
  const about = { gateFault: 'nftables: not permitted' };
  expect(overviewOf(inputIn({ hosts: { 'i-2': { about } } }))).toMatchObject({
    outcome,
    remarks: [...remarks, expect.stringMatching(/orders-2 .*\(nftables: not permitted\); install nftables/)],
  });
});
