/** Observes a service's TLS and tokens: what it runs with, what is on its disk, and what the configuration offers. */
import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { isBefore } from '../../../lib/version.ts';
import type { CallContext } from '../../../model/call.ts';
import { authoritiesIn, type Certificate, certificateOf } from '../../../tls/certificates.ts';
import { certificatesIn, idOf, keyIdIn, secretFor } from '../../../tls/keys.ts';
import { tokenFor } from '../../../tls/tokens.ts';
import { attempt, unitOf } from '../../common/observe.ts';
import { unitPlaces } from '../../common/places.ts';
import { versionOf } from '../java/installed-version.ts';
import { clientsAt } from './connections.ts';
import { secondKeyClass } from './desired-second-key.ts';
import type { Goal } from './goal.ts';
import {
  canSign,
  type Keyed,
  type Material,
  type MaterialProblem,
  noMaterial,
  type Paths,
} from './material.ts';
import { notedIn, type Security } from './observed.ts';
import { ownRole } from './options.ts';
import { acceptsOn, isPlain, type Posture } from './posture.ts';
import { configuredMaterial } from './sources.ts';

const isRsa = ({ chain }: Certificate): boolean =>
  certificatesIn(chain)?.[0]?.publicKey.asymmetricKeyType === 'rsa';

/**
 * Refuses a certificate whose key this version of the broker or proxy cannot read: it would not start. ZooKeeper and bookies
 * read their keys with other code, which also accepts elliptic curves.
 */
const keyTypeProblem = async (
  files: Files,
  { goal: { profile }, libraries }: Subject,
  certificates: readonly Certificate[],
): Promise<MaterialProblem | undefined> => {
  if (!['broker', 'pulsar-proxy'].includes(profile) || libraries === undefined) return undefined;
  const version = await versionOf(files, { libraries }, 'pulsar-broker').catch(() => undefined);
  if (version === undefined || !isBefore(version, 3, 2) || certificates.every(isRsa)) return undefined;
  return {
    because: `Pulsar ${version} reads only RSA keys, and the certificate's key is not RSA; the agents issue no RSA certificates`,
    remedy:
      'give it an RSA certificate from the secret or from files, or set tls: off until you have upgraded to 3.2 or later',
  };
};

export { evaluateConfinement, isConfined } from './confinement.ts';
export { securely } from './transport.ts';
export { evaluateCertificates, evaluateSecurity } from './verdicts.ts';

const materialOn = async (files: Files, paths: Paths, written: Posture | undefined): Promise<Material> => {
  const [trust = '', own = '', token = '', agent = '', ...keys] = await Promise.all(
    [paths.trust, paths.key, paths.token, paths.agentToken, ...paths.keys].map((path) => files.read(path)),
  );
  const pair = { name: paths.key, text: secretFor('TLS key', own) };
  const one = certificateOf({ authority: { name: paths.trust, text: trust }, certificate: pair, key: pair });
  const value = secretFor('token', token);
  const id = keyIdIn(value);
  const agents = secretFor('token', agent);
  return {
    authorities: authoritiesIn(trust),
    certificates: typeof one === 'string' ? [] : [one],
    keys: [
      ...keys
        .flatMap((key) => (key ? [secretFor('token key', key)] : []))
        .map((key) => ({ id: idOf(key), value: key })),
      ...(written?.publicKeys ?? []),
    ],
    tokens: id === undefined ? [] : [{ id, value, ...(keyIdIn(agents) === id && { agent: agents }) }],
  };
};

/** The token that the agent shows: the service's own, but a proxy's role is no client's. */
export const agentTokenOf = ({ profile }: Goal, { onDisk, configured }: Security): Keyed | undefined => {
  const token = onDisk.tokens[0] ?? configured.tokens[0];
  if (profile !== 'pulsar-proxy') return token;
  if (token?.agent !== undefined) return { id: token.id, value: token.agent };
  const key = [...onDisk.keys, ...configured.keys].filter(canSign).find(({ id }) => id === token?.id);
  return key && { id: key.id, value: tokenFor(key.value, ownRole) };
};

/** The most clients that a message names. */
const mostClients = 5;

export interface Subject {
  readonly service: string;
  readonly goal: Goal;
  readonly paths: Paths;
  /** Its settings file, and the posture there. */
  readonly config: string;
  readonly written: Posture | undefined;
  /** The folder of its jars. */
  readonly libraries: string | undefined;
  readonly hasOwnLogins: boolean;
  /** The ports that accept only plain connections. */
  readonly plainPorts: readonly number[];
}

const processOf = async (
  { service, goal, config, written }: Subject,
  { at, state }: BaseFacts,
  { units, files }: ServicePorts,
  ctx: CallContext,
): Promise<Pick<Security, 'runs' | 'invocation'>> => {
  if (goal.serves.length === 0 || written === undefined) return { runs: written, invocation: undefined };
  const unit = await attempt(at, () => unitOf(units, unitPlaces(goal.profile).unitName, ctx));
  const noted = notedIn(state, service);
  if (unit.kind === 'unknown') return { runs: noted.runs ?? written, invocation: undefined };
  const invocation = unit.value.active === 'active' ? unit.value.invocation : undefined;
  if (invocation !== undefined && invocation === noted.invocation)
    return { runs: noted.runs ?? written, invocation };
  // No new decision is made before a start is recorded, so the process has loaded the written posture. But the note may have
  // been lost.
  const changedAt =
    noted.runs === undefined && !isPlain(written) ? await files.changedAt(config).catch(() => 0) : 0;
  const isOlder = (unit.value.startedAt ?? Number.POSITIVE_INFINITY) < (changedAt ?? 0);
  return { runs: written, invocation: isOlder ? undefined : invocation };
};

/** Observes TLS and tokens. `forCheck`: reads only what the service has on its disk. Never throws, unless the caller aborts. */
export const observeSecurity = async (
  subject: Subject,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  forCheck = false,
): Promise<Security> => {
  const { goal, paths, written, plainPorts, hasOwnLogins } = subject;
  const { files } = ports;
  const { runs, invocation } = await processOf(subject, base, ports, ctx);
  const guarded = runs &&
    hasOwnLogins && { ...runs, accepts: { ...runs.accepts, tokens: 'secure' as const } };
  const started = { runs: guarded || runs, invocation, hasOwnLogins, confined: goal.confined };
  const nothing = { onDisk: noMaterial, configured: noMaterial, plainClients: [], takesTwoKeys: false };
  try {
    const onDisk = await materialOn(files, paths, written);
    if (forCheck && written !== undefined)
      return { ...nothing, ...started, written, onDisk, problem: undefined };
    const [link = 'tokens'] = goal.serves;
    const isClosing = acceptsOn(started.runs, link) === 'both' && acceptsOn(goal.posture, link) === 'secure';
    const [{ material, problem: unusable }, clients] = await Promise.all([
      configuredMaterial(goal, base, files),
      isClosing && plainPorts.length > 0 ? clientsAt(files, plainPorts) : [],
    ]);
    const kind = [...material.keys, ...onDisk.keys].every(canSign) ? 'secret' : 'public';
    const takesTwoKeys = await files.exists(secondKeyClass(paths, kind));
    const unreadable = await keyTypeProblem(files, subject, material.certificates);
    const configured = unreadable === undefined ? material : { ...material, certificates: [] };
    const problem = unusable ?? unreadable;
    const plainClients = clients.slice(0, mostClients);
    return { ...started, written, onDisk, configured, problem, plainClients, takesTwoKeys };
  } catch (error) {
    const problem = {
      because: `its keys cannot be read: ${messageOf(error)}`,
      remedy: 'run the agent as root',
    };
    return { ...nothing, ...started, written, problem };
  }
};
