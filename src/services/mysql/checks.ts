/** Runs the health checks of this host's server, and answers the probes of load balancers and of the lease guard. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Serving, Verdict } from '../../model/verdict.ts';
import { timed } from '../common/check-verdict.ts';
import { delayOf } from '../common/replication/delay.ts';
import { activationIn } from '../common/replication/notes.ts';
import { recordedRole } from '../common/replication/recorded-role.ts';
import { memberSql } from './accounts/client.ts';
import { fullVerdict } from './admin-port/verdicts.ts';
import { checkBackups } from './backup/check.ts';
import { describeHold, holdOf } from './backup/log-hold.ts';
import { bypassRules } from './contents/bypass.ts';
import { contentVerdicts } from './contents/verdicts.ts';
import { readMarker } from './datadir/observe-datadir.ts';
import type { Dialect } from './dialect/dialect.ts';
import { reportsWritable } from './dialect/rows.ts';
import { withErrorLog } from './error-log.ts';
import { bounded, isThrottled, observe, observedDialect } from './observe.ts';
import type { DatadirState, Observed } from './observed.ts';
import type { Input } from './options.ts';
import { withoutDelay } from './readers/delay.ts';
import { notesOf } from './replication/durability.ts';
import { findErrant } from './replication/errant.ts';
import { evaluateServing, servingWhenFull } from './replication/serving.ts';
import { durabilityVerdict } from './replication/verdict-durability.ts';
import { readBasicState } from './server-state.ts';
import { dialectOf } from './source/dialect.ts';
import { leadsNow } from './source/observe.ts';
import { sourceVerdicts } from './source/verdict.ts';
import { tlsStateOf } from './tls/state.ts';
import { tlsVerdicts } from './tls/verdict.ts';
import {
  diskVerdict,
  errantVerdict,
  gapVerdict,
  type Login,
  lagVerdict,
  listenVerdict,
  loginVerdict,
  processVerdict,
  readOnlyVerdict,
  replicationVerdict,
  settingsVerdict,
} from './verdicts.ts';

/** Logs in over the network with the secret's password, as any other client does. */
const tryLogin = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Login & { readonly isFull?: true }> => {
  const host = lastKnown(base.identity)?.value.address;
  const credential = lastKnown(base.secrets)?.value.credentials['monitor'];
  if (host === undefined) return { kind: 'untried', because: 'the address of this host is not known' };
  if (credential === undefined)
    return { kind: 'untried', because: 'the secret has no key monitor, or was not read' };
  try {
    await memberSql(ports).query({ host, port: input.options.port, credential }, [['SELECT 1']], ctx);
    return { kind: 'in' };
  } catch (error) {
    if (isThrottled(error)) return { kind: 'refused', because: messageOf(error), isFull: true };
    const answered = error instanceof ProviderError && ['denied', 'invalid'].includes(error.fault);
    return { kind: answered ? 'refused' : 'silent', because: messageOf(error) };
  }
};

const lateLogin = ({ because }: { readonly because: string }): Login => ({
  kind: 'untried',
  because: `a new password reaches the delayed replica late: ${because}`,
});

const selfOf = (base: BaseFacts, marker: DatadirState['marker'] | undefined) => {
  const instance = lastKnown(base.identity)?.value.instance;
  return instance !== undefined && marker?.kind === 'ok'
    ? { instance, server: marker.value.server }
    : undefined;
};

export const check = (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  outer: CallContext,
  seen?: Observed,
): Promise<readonly Verdict[]> =>
  timed(input.service, async () => {
    const ctx = bounded(outer);
    const [observed, login] = await Promise.all([
      seen ?? observe(input, base, ports, ctx),
      tryLogin(input, base, ports, ctx),
    ]);
    const {
      role,
      primaryExecuted,
      isOpen,
      writer: primary,
    } = recordedRole(
      base,
      input.service,
      input.config.cluster.name,
      selfOf(base, lastKnown(observed.datadir)?.value.marker),
    );
    const dialect = dialectOf(input.service, base, observed);
    const { server } = observed;
    const isDelayed = delayOf(input, base, lastKnown(server)?.value?.replication?.delaySeconds) !== undefined;
    const timely = isDelayed ? withoutDelay(server) : server;
    const hold = holdOf(input, base, observed);
    const find = findErrant(dialect, lastKnown(base.roles)?.value);
    const errant: Dialect['errant'] = (own, primaryGtids) => primary && find(primary, own, primaryGtids);
    return [
      await withErrorLog(processVerdict(observed.unit, dialect.unit), ports.files, dialect, input.options),
      listenVerdict(login, role, input.options.port),
      login.isFull || (server.kind === 'known' && server.value.connections?.isFull)
        ? fullVerdict(input.options.port)
        : loginVerdict(isDelayed && login.kind === 'refused' ? lateLogin(login) : login),
      replicationVerdict(server, role),
      lagVerdict(timely, role, input.service),
      gapVerdict(timely, role, primaryExecuted, dialect),
      errantVerdict(server, role, primaryExecuted, { errant }, isOpen),
      readOnlyVerdict(server, role, bypassRules(input, observed)),
      durabilityVerdict(input, base, observed, role),
      ...sourceVerdicts(input.options, observed),
      settingsVerdict(server),
      ...tlsVerdicts(tlsStateOf(input, base, observed), base.at.wall),
      ...contentVerdicts(observed, role),
      diskVerdict(observed.datadir, input.options.datadir, hold && describeHold(hold, base.at.wall)),
      ...(await checkBackups(input.options, ports.files, base)),
    ];
  });

/**
 * Answers a load balancer's probe by querying the server now. An older reading of the record will do: entries never change,
 * and fencing does not rely on it.
 */
export const serving = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  outer: CallContext,
): Promise<Serving> => {
  const ctx = bounded(outer, 400);
  const [{ dialect }, marker] = await Promise.all([
    observedDialect(ports, input.options),
    readMarker(ports.files, input.options.datadir),
  ]);
  const self = selfOf(base, marker);
  const { role } = recordedRole(base, input.service, input.config.cluster.name, self);
  const isDrained = notesOf(base, input.service).drain !== undefined;
  try {
    const server = await readBasicState(ports, dialect, input.options.socket, ctx);
    const now = evaluateServing(server, role, isDrained);
    return delayOf(input, base, server.replication?.delaySeconds) === undefined
      ? now
      : { ...now, delayed: true };
  } catch (error) {
    if (!isThrottled(error)) throw error;
    return servingWhenFull(role, activationIn(base.state, input.service));
  }
};

/** Whether the server is writable. Uses the local socket and takes no lock, because the lease guard calls it every second. */
export const isOpen = async ({ options }: Input, ports: ServicePorts, ctx: CallContext): Promise<boolean> => {
  const query = 'SELECT @@global.read_only AS closed';
  const [[row] = []] = await ports.sql.query({ socket: options.socket }, [[query]], ctx);
  return reportsWritable(row, 'closed') || leadsNow(ports.sql, options.socket, ctx);
};
