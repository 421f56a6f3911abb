/**
 * One Pulsar cluster goes through what its operators do to it over the years, while a client writes and reads. No acknowledged
 * message is lost, and each step tells its longest send. `-t` chooses steps by the name of their scenario. Only `security` needs
 * another: `upgrade`, because the first version reads no key of the agents' own certificates.
 */
import { beginJourney } from '../../support/pulsar/journey.ts';

beginJourney();

await import('./scenarios/forming.ts');
await import('./scenarios/upgrade.ts');
await import('./scenarios/security.ts');
await import('./scenarios/setting.ts');
await import('./scenarios/newest.ts');
await import('./scenarios/zones.ts');
