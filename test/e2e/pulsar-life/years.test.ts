/**
 * A plain Pulsar 3 cluster is upgraded, secured, changed and grown, and loses a zone, while a client writes and reads. No
 * acknowledged message is lost, and each step tells its longest send.
 */
import { older, pulsarArchive } from '../../support/pulsar/distribution.ts';
import { beginJourney, offer } from '../../support/pulsar/journey.ts';

beginJourney('pulsar-years', async (cluster) => ({ version: offer(cluster, await pulsarArchive(older)) }));

await import('./scenarios/forming.ts');
await import('./scenarios/upgrade.ts');
await import('./scenarios/security.ts');
await import('./scenarios/setting.ts');
await import('./scenarios/zones.ts');
