/** A host in memory with one server of Pulsar, through its whole profile. */
import { bindServices } from '../../../../../src/engine/profile/bind.ts';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import { reveal } from '../../../../../src/host/reveal.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { withNotes } from '../../../../../src/model/note.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import type { UnitState } from '../../../../../src/model/units.ts';
import { profiles } from '../../../../../src/services/index.ts';
import { originNote, unrecorded } from '../../../../../src/services/pulsar/origin/origin.ts';
import { secretFor } from '../../../../../src/tls/keys.ts';
import { configOf } from '../../../../support/builders/bookkeeper.ts';
import { unit } from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';
import { FakeHttp } from '../../../../support/fakes/http.ts';
import { FakeLines } from '../../../../support/fakes/lines.ts';

export const day = 86_400_000;
const all = ['peer', 'pulsar-tls', 'pulsar-tokens'];
export const closed = { tls: { plain: 'closed' }, tokens: { anonymous: 'refused' } };

/** The only such server of an existing cluster. Its process starts with the first files, and is never restarted. */
export const securedHost = (
  profile: string,
  file: string,
  fixed: JsonObject,
  values: { readonly [key: string]: string } = {},
  others: readonly string[] = [],
) => {
  const files = new FakeFiles(new FakeClock()).put('/usr/bin/java', '').put('/opt/pulsar/lib', '');
  const state = withNotes(emptyState, originNote(profile).write({ origin: unrecorded }));
  const host = { files, state, wall: 20_400 * day, process: unit() as UnitState };
  const units = { states: async () => [host.process] };
  const ports = { files, units, lines: new FakeLines(), http: new FakeHttp() } as unknown as ServicePorts;
  /** `keys`: those of the secret, if it can be read. */
  const pass = async (options: JsonObject, keys: readonly string[] | 'unread' = all) => {
    const config = configOf(profile, { ...fixed, ...options }, others);
    const [server] = bindServices(config, profiles, [profile]);
    if (server === undefined) throw new Error(`no ${profile}`);
    const at = { ...facts().at, wall: host.wall };
    const logins = [...keys].map((key) => [
      key,
      { username: key, password: secretFor(key, values[key] ?? key.repeat(8)) },
    ]);
    const secrets =
      keys === 'unread'
        ? unknown('no route')
        : known({ name: 'orders', version: '1', credentials: Object.fromEntries(logins) }, at);
    const base = { ...facts(), at, peers: [], secrets, state: host.state } as Facts;
    const seen = { ...base, observed: { [profile]: await server.observe(base, ports, within(5_000)) } };
    const published = { [profile]: server.publish(seen) };
    const stages = server.desired({ ...seen, published });
    const wants = stages.flatMap((stage) => (stage.prerequisites.length > 0 ? [] : stage.wants));
    for (const want of wants) {
      if (want.kind === 'file' && (await files.read(want.path)) !== reveal(want.content))
        files.put(want.path, reveal(want.content));
      if (want.kind === 'do' && want.step.kind === 'state.note')
        host.state = { ...host.state, notes: { ...host.state.notes, ...want.step.notes } };
    }
    return { stages, wants, published, settings: (await files.read(`/opt/pulsar/conf/${file}`)) ?? '' };
  };
  return { host, pass };
};
