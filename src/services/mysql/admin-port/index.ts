/** Adds the admin port to the profile: the agent's way into a server whose connections are all in use (docs/mysql/connections.md). */
import type { BaseFacts, Profile, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { adminPortReport } from '../../../protocol/terms/admin-port-report.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { earlierIn } from '../../common/observe.ts';
import { roleStage } from '../../common/replication/role-stages.ts';
import { replicated } from '../contents/desired/steps.ts';
import { number } from '../dialect/rows.ts';
import { bounded } from '../observe.ts';
import { isPortTaken } from '../observe-host.ts';
import type { Observed, ServerState } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { roleContextOf } from '../replication/desired/context.ts';
import { adminAccountStatements, adminLoginWants, hasAdminAccount } from './account.ts';
import { lastingQuestion, roomWants } from './room.ts';
import { adminPortWarning } from './verdicts.ts';

interface AdminPortState {
  /** Another program listens there, so the server would not start with that port. */
  readonly isTaken?: boolean;
  /** On a full server: the answer to `lastingQuestion`, and whether it came by the admin port. */
  readonly crowd?: { readonly lasting: number; readonly byAdminPort: boolean };
}

type Seen = Observed & { readonly adminPort?: AdminPortState };

const serverIn = ({ server }: Observed): ServerState | undefined =>
  server.kind === 'known' ? server.value : undefined;

/** A connection that outlasts this is no brief one, ms. */
const briefMs = 1_000;

/** The highest connection ids of this start of the server: `settled` was seen at least `briefMs` before `newest`. */
let ids:
  | { readonly start: string; readonly settled: number; readonly newest: number; readonly at: number }
  | undefined;

/** Asks nothing of a server that has connections left. Never rejects. */
const observeAdminPort = async (
  { options }: Input,
  base: BaseFacts,
  { sql, files }: ServicePorts,
  observed: Observed,
  ctx: CallContext,
): Promise<AdminPortState> => {
  const server = serverIn(observed);
  const isDown = ['inactive', 'failed'].includes(lastKnown(observed.unit)?.value.active ?? '');
  const lacksPort = server === undefined ? isDown : server.connections?.adminPort === undefined;
  const port = options.admin_port;
  const isTaken =
    lacksPort &&
    port !== false &&
    (earlierIn<Seen>(base)?.adminPort?.isTaken ?? (await isPortTaken(files, port)));
  if (server?.connections?.isFull !== true) return { isTaken };
  const count = async (byAdminPort: boolean) => {
    const start = lastKnown(observed.unit)?.value.invocation ?? '';
    const earlier = ids?.start === start ? ids : undefined;
    const question = lastingQuestion(observed.dialect, server, earlier?.settled);
    const [[row] = []] = await sql.query({ socket: options.socket, byAdminPort }, [question], ctx);
    if (earlier === undefined || base.at.mono - earlier.at >= briefMs)
      ids = { start, settled: earlier?.newest ?? 0, newest: number(row, 'newest'), at: base.at.mono };
    return { crowd: { lasting: number(row, 'lasting'), byAdminPort } };
  };
  const found = await count(true)
    .catch(() => count(false))
    .catch(() => ({}));
  return { isTaken, ...found };
};

const accountWants = (stage: string, input: Input, facts: Facts, seen: Seen): readonly Want[] => {
  const context = roleContextOf(input, facts, seen);
  const bundle = lastKnown(facts.secrets)?.value;
  if (typeof context === 'string' || bundle === undefined || seen.contents === undefined) return [];
  const { server } = context.present;
  // The primary of a standby writes nothing.
  if (input.options.admin_port === false || (server.standby ?? server.leads)) return [];
  return replicated(
    { ...context, stage },
    'account',
    adminAccountStatements(seen.dialect, server, bundle),
    'the agent and other members need a way into a full server',
  );
};

const adminPortStages = (input: Input, facts: Facts, seen: Seen): readonly DesiredStage[] => {
  const server = serverIn(seen);
  if (server?.connections === undefined || !server.networking) return [];
  const { service, options } = input;
  const stage = (part: string, wantsOf: (name: string) => readonly Want[]): readonly DesiredStage[] => {
    const name = `${service}/${part}`;
    const wants = wantsOf(name);
    const because = 'clients may use all connections';
    return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 300_000, because }, wants)];
  };
  const bundle = lastKnown(facts.secrets)?.value;
  const start = lastKnown(seen.unit)?.value.invocation ?? '';
  const { limit, isFull } = server.connections;
  const lasting = seen.adminPort?.crowd?.lasting;
  const room = stage('room', (name) =>
    isFull && lasting === undefined ? [] : roomWants(name, input, facts, { start, limit, lasting }),
  );
  return [
    ...stage('admin-port', (name) => [
      ...(bundle === undefined ? [] : adminLoginWants(seen.dialect, options, server, bundle)),
      ...accountWants(name, input, facts, seen),
    ]),
    // Commits on a new primary wait until a replica is in.
    ...room.map((one) => ({ ...one, movesRoles: true as const, withoutBackoff: true as const })),
  ];
};

/** Once the server is full, only a login proves it. */
const hasAdminPort = ({ options }: Input, seen: Seen): boolean => {
  const server = serverIn(seen);
  if (server?.connections?.adminPort === undefined || options.admin_port === false) return false;
  return server.connections.isFull ? seen.adminPort?.crowd?.byAdminPort === true : hasAdminAccount(server);
};

export const withAdminPort = (profile: Profile<MysqlOptions, Observed>): Profile<MysqlOptions, Seen> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const observed = await profile.observe(input, base, ports, ctx);
    return { ...observed, adminPort: await observeAdminPort(input, base, ports, observed, bounded(ctx)) };
  },
  desired: (input, facts, seen) => {
    const options = seen.adminPort?.isTaken
      ? { ...input.options, admin_port: false as const }
      : input.options;
    const stages = profile.desired({ ...input, options }, facts, seen);
    // A server that is being rewound has no role.
    const hasRole = stages.some(({ name }) => name === roleStage(input.service));
    return hasRole ? [...stages, ...adminPortStages(input, facts, seen)] : stages;
  },
  publish: (input, seen, facts) => {
    const adminPort = hasAdminPort(input, seen);
    return {
      ...profile.publish(input, seen, facts),
      ...adminPortReport.write({ adminPort: adminPort || undefined }),
      ...(!adminPort && serverIn(seen)?.connections?.isFull && serverReport.write({ full: true })),
    };
  },
  check: async (input, base, ports, ctx, last) => {
    const verdicts = await profile.check(input, base, ports, ctx, last);
    const server = last && serverIn(last);
    const isTaken = last?.adminPort?.isTaken === true;
    const warning = server && adminPortWarning(input.service, input.options, server, isTaken);
    return verdicts.map((verdict) =>
      warning && verdict.check === 'listen' ? { ...verdict, warning } : verdict,
    );
  },
});
