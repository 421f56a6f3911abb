/** Pulsar's hosts get a new image by root volume replacement while clients write and read, and no ledger is copied. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { registerImage } from '../../../lab/cluster/new-images.ts';
import { diskPaths, layPulsarBed, type PulsarBed } from '../../../lab/pulsar/bed.ts';
import { countText, shortfallsIn, startTraffic, type Traffic } from '../../../lab/pulsar/traffic.ts';
import { formPulsar, untilFlowing } from '../../../lab/pulsar/waits.ts';
import { expectRolledOut, rollOut } from '../../support/journey/new-image.ts';
import { longMs } from '../../support/pulsar/scripts.ts';

const name = 'roll-pulsar';
let pulsar: PulsarBed;
let traffic: Traffic;

beforeAll(async () => {
  pulsar = await layPulsarBed({ name, secure: true, brokers: 2 });
  await formPulsar(pulsar, {});
  traffic = await startTraffic(pulsar, { name, everyMs: 100, quick: true });
  await untilFlowing(traffic, {}, 20);
}, longMs);

afterAll(() => pulsar?.cluster.down(), 120_000);

const cookies = () =>
  Promise.all(
    pulsar.cluster.hosts.map((host) => host.run(['stat', '-c', '%w', `${diskPaths.ledger}/current/VERSION`])),
  );

it(
  'gives three hosts a new image, and keeps their bookies and every message',
  async () => {
    const { cluster } = pulsar;
    const before = await cookies();
    const image = await registerImage(cluster);
    expect(await rollOut(cluster, image)).toContain('0 switchovers');
    await expectRolledOut(cluster, image);
    expect(await cookies()).toEqual(before);
    for (const host of cluster.hosts) {
      const journal = await host.journal();
      expect(journal).toContain('took up the state that was saved');
      expect(journal).toContain('Resuming automatic ledger re-replication');
      expect(journal).not.toMatch(/identified as underreplicated|Ledger replicated successfully/);
    }
    await untilFlowing(traffic, {}, 20);
    const counts = await traffic.finish();
    console.log(countText(counts));
    expect(shortfallsIn(counts)).toEqual([]);
  },
  longMs,
);
