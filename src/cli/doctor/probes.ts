/** The probes of `agent doctor`: identity, members, credentials, role store, systemd, disk, listener. */
import type { Clock } from '../../host/clock/port.ts';
import type { Files } from '../../host/files/port.ts';
import type { Http } from '../../host/http/port.ts';
import type { Units } from '../../host/units/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import type { AgentConfig, Paths } from '../../model/config.ts';
import { hasFault } from '../../model/errors.ts';
import type { Identity, MemberList } from '../../model/membership.ts';
import { keepOne, withDoubts } from '../../model/secret.ts';
import type { UnitState } from '../../model/units.ts';
import { hooksOf } from '../../providers/aws/actions.ts';
import type { Cloud } from '../../providers/cloud/port.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';
import type { Secrets } from '../../providers/secrets/port.ts';
import type { Finding, Probe } from './doctor.ts';

export interface DoctorPorts {
  readonly clock: Clock;
  readonly cloud: Cloud;
  readonly secrets: Secrets;
  readonly store: (incarnation: string) => RoleStore;
  readonly files: Files;
  readonly units: Units;
  readonly http: Http;
  /** Names of the tags that this host's services set on members. */
  readonly tags: readonly string[];
}

type Result = Omit<Finding, 'subject'>;
const ok = (found: string): Result => ({ outcome: 'ok', found });
const ctx = (signal: AbortSignal): CallContext => ({ signal, deadlineMs: 10_000 });

/** The entry that tests a create in an empty record. No agent reads it. */
const triedEntry = { key: 'doctor/1', value: '{"v":1}' };

/** A tenth of the standard parameters that an account has in a region. */
const manyParameters = 1_000;
const fewerParameters =
  'beyond 10,000 parameters in this account and region each new entry is a paid, advanced one: agent compact shows what can be removed, such as the records of clusters that are gone';

/**
 * Tests each call of the store. It creates an existing entry again: AWS answers "exists" only to callers that may create. An
 * empty record gets a test entry, which stays.
 */
const tryStore = async (store: RoleStore, incarnation: string, signal: AbortSignal): Promise<Result> => {
  const entries = await store.list(ctx(signal));
  const [entry = triedEntry] = entries;
  await store.get(entry.key, ctx(signal));
  await store.create(entry.key, entry.value, ctx(signal));
  const added = entries.length === 0 ? `; ${entry.key} was added to test write access` : '';
  const found = `${entries.length} entries for incarnation ${incarnation}${added}`;
  try {
    await store.tryShortReading?.(ctx(signal));
  } catch (error) {
    if (!hasFault(error, 'denied')) throw error;
    return { outcome: 'warn', found: `${found}, which are read whole each time`, remedy: error.remedy };
  }
  return store.lags && entries.length >= manyParameters
    ? { outcome: 'warn', found, remedy: fewerParameters }
    : ok(found);
};

const mib = 1024 * 1024;

/** Below this much free space a rotation, a log or the journal soon fails, bytes. */
const lowOnDisk = 256 * mib;
/** The limit for the runtime directory. It holds a few small files in memory, which a small host has little of. */
const lowInMemory = 16 * mib;

/** Results that earlier probes pass to later ones. */
interface Seen {
  identity?: Identity;
  members?: MemberList;
}

/** Tests the permissions for cloud calls that this host will need later: tags and lifecycle hooks. */
const rehearsals = ({ cloud, tags }: DoctorPorts, { cluster }: AgentConfig, seen: Seen): readonly Probe[] => {
  const rehearse = (
    subject: string,
    may: string,
    call: (self: Identity, ctx: CallContext) => Promise<void>,
  ): Probe => ({
    subject,
    needs: ['identity'],
    ask: async (signal) => {
      if (seen.identity === undefined) return { outcome: 'unknown', found: 'no identity' };
      await call(seen.identity, ctx(signal));
      return ok(`this host may ${may} it`);
    },
  });
  return [
    ...tags.map((key) =>
      rehearse(`tag ${key}`, 'set', (self, limits) =>
        cloud.tag(self, { key, value: 'replica', rehearsed: true }, limits),
      ),
    ),
    ...hooksOf(cluster).map((name) =>
      rehearse(`hook ${name}`, 'prolong and complete', async (self, limits) => {
        await cloud.prolong(self, { name, rehearsed: true }, limits);
        await cloud.release(self, { name, rehearsed: true }, limits);
      }),
    ),
  ];
};

const outside = (ports: DoctorPorts, seen: Seen): readonly Probe[] => [
  {
    subject: 'identity',
    needs: [],
    ask: async (signal) => {
      const identity = await ports.cloud.identify(ctx(signal));
      seen.identity = identity;
      return ok(
        `${identity.instance} (${identity.address})${identity.region ? ` in ${identity.region}` : ''}`,
      );
    },
  },
  {
    subject: 'members',
    needs: ['identity'],
    ask: async (signal) => {
      if (seen.identity === undefined) return { outcome: 'unknown', found: 'no identity' };
      const list = await ports.cloud.members(seen.identity, ctx(signal));
      seen.members = list;
      return ok(`group ${list.group}: ${list.members.length} members, ${list.desired} desired`);
    },
  },
  {
    subject: 'credentials',
    needs: [],
    ask: async (signal) => {
      const bundle = await ports.secrets.bundle(ctx(signal));
      const found = `${bundle.name} version ${bundle.version}: ${Object.keys(bundle.credentials).sort().join(', ')}`;
      const { doubts = [], duplicates } = bundle;
      if (duplicates !== undefined)
        return {
          outcome: 'bad',
          found: `${found}; ${duplicates.join('; ')}`,
          remedy: withDoubts(keepOne, bundle),
        };
      return doubts.length === 0
        ? ok(found)
        : { outcome: 'warn', found, remedy: `look at the secret ${bundle.name}: ${doubts.join('; ')}` };
    },
  },
  {
    subject: 'role store',
    needs: ['members'],
    ask: (signal) => {
      const { incarnation = '' } = seen.members ?? {};
      return tryStore(ports.store(incarnation), incarnation, signal);
    },
  },
];

const agentUnit = async (units: Units, signal: AbortSignal): Promise<UnitState | undefined> =>
  (await units.states(['hostkeel.service'], ctx(signal)))[0];

const systemdProbe = (units: Units): Probe => ({
  subject: 'systemd',
  needs: [],
  ask: async (signal) => {
    const unit = await agentUnit(units, signal);
    if (unit?.active === 'active') return ok(`hostkeel.service is active (${unit.sub})`);
    return {
      outcome: 'warn',
      found: `hostkeel.service is ${unit?.load === 'not-found' ? 'not installed' : (unit?.active ?? 'unknown')}`,
      remedy: 'systemctl enable --now --no-block hostkeel.service',
    };
  },
});

const listenerProbe = ({ http, units }: Pick<DoctorPorts, 'http' | 'units'>, listen: string): Probe => ({
  subject: 'listener',
  needs: [],
  ask: async (signal) => {
    const request = { method: 'GET', url: `http://${listen}/health` } as const;
    const answer = await http.request(request, ctx(signal)).catch(async (error: unknown) => {
      const isFree = messageOf(error).endsWith('the connection was refused');
      if (isFree && (await agentUnit(units, signal))?.active === 'inactive') return undefined;
      throw error;
    });
    if (answer === undefined) return ok(`${listen} is free: the agent does not run yet`);
    return answer.status === 200
      ? ok(`${listen} answers: ${answer.body.trim()}`)
      : {
          outcome: 'bad',
          found: `${listen} answers ${answer.status}`,
          remedy: 'see who holds the port: ss -ltnp',
        };
  },
});

const spaceProbe = (files: Files, path: string, low: number): Probe => ({
  subject: `space ${path}`,
  needs: [],
  ask: async () => {
    const { freeBytes } = await files.space(path);
    const found = `${Math.floor(freeBytes / mib)} MiB free`;
    return freeBytes < low
      ? { outcome: 'bad', found, remedy: `free space on the file system of ${path}` }
      : ok(found);
  },
});

/** The local probes, which do not need the host's identity. */
export const insideProbes = (
  ports: Pick<DoctorPorts, 'files' | 'units' | 'http'>,
  config: AgentConfig,
  { root, state, runtime }: Paths,
): readonly Probe[] => {
  const space = [spaceProbe(ports.files, state, lowOnDisk), spaceProbe(ports.files, runtime, lowInMemory)];
  if (root !== '/') return space;
  // systemd and the listener belong to the running agent, so they say nothing about another root.
  return [systemdProbe(ports.units), ...space, listenerProbe(ports, config.api.listen)];
};

export const probesFor = (ports: DoctorPorts, config: AgentConfig, paths: Paths): readonly Probe[] => {
  const seen: Seen = {};
  const unused = [
    ...(config.cluster.provider === 'alone' ? ['members'] : []),
    ...(config.secrets.provider === 'none' ? ['credentials'] : []),
    ...(config.roles.provider === 'none' ? ['role store'] : []),
  ];
  const used = outside(ports, seen).filter(({ subject }) => !unused.includes(subject));
  return [...used, ...rehearsals(ports, config, seen), ...insideProbes(ports, config, paths)];
};
