/** An upgrade beyond the version of the image. It lacks the class that gave the bookies their metrics. */
import { describe } from 'vitest';
import { assembledArchive } from '../../../support/pulsar/distribution.ts';
import { journey, newer, offer, step } from '../../../support/pulsar/journey.ts';
import { upgrade } from '../../../support/pulsar/upgrade.ts';

describe('newest', () => {
  step('a later minor version follows', async () =>
    upgrade(newer, offer(journey.cluster, await assembledArchive(newer))),
  );
});
