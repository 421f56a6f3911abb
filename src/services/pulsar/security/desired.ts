/** Turns the decision on a service's posture into its files, and into the stage `<service>/security`. Pure. */

import { leavingBecause } from '../../../cluster/lifecycle/leaving.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { isNoted } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Text } from '../../../model/secret.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { noteStage, sideStage } from '../../common/desired-stage.ts';
import { directoryWant, refuse, rootFile, waitFor } from '../../common/wants.ts';
import { idleWait } from '../waits.ts';
import { type Decision, decide, type PostureMaterial } from './desired-posture.ts';
import { secondKeyWants } from './desired-second-key.ts';
import { propertiesOf, settingsOf } from './desired-settings.ts';
import type { Given } from './given.ts';
import { type Goal, goalOf } from './goal.ts';
import { canSign, type Home, type Paths, pathsOf } from './material.ts';
import { notedIn, postureNote, type Security } from './observed.ts';
import { partiesOf } from './parties.ts';
import { isPlain, type Posture, postureKey, postureText, signingKeysOf } from './posture.ts';

/** A process reads its token for each connection. So one that runs as another user keeps its access until it restarts. */
const readersOf = ({ user, confinedUser = user }: Home, wanted: Posture, runs: Posture | undefined) => {
  const userOf = ({ confined }: Posture): string => (confined ? confinedUser : user);
  const group = userOf(wanted);
  const present = userOf(runs === undefined || isPlain(runs) ? wanted : runs);
  return { owner: present === group ? 'root' : present, group };
};

const filesOf = (
  { authorities, certificate, keys, token }: PostureMaterial,
  paths: Paths,
  readers: Pick<FileWant, 'owner' | 'group'>,
): readonly FileWant[] => {
  const privateFile = (path: string, content: Text, because: string): FileWant => ({
    kind: 'file',
    path,
    mode: 0o640,
    ...readers,
    content,
    because,
  });
  const trust = authorities.map(({ pem }) => pem).join('');
  return [
    ...(trust === '' ? [] : [rootFile(paths.trust, [trust], 'the authorities that it trusts')]),
    ...(certificate === undefined
      ? []
      : [
          rootFile(paths.certificate, [certificate.chain], 'its certificate'),
          privateFile(paths.key, [certificate.key, certificate.chain], 'the key of its certificate'),
        ]),
    ...keys.map(({ value }, at) => privateFile(paths.keys[at] ?? '', [value], 'it takes tokens of this key')),
    ...(token === undefined ? [] : [privateFile(paths.token, [token.value], 'its own token')]),
    ...(token?.agent === undefined
      ? []
      : [{ ...rootFile(paths.agentToken, [token.agent], "the agent's token"), mode: 0o600 }]),
  ];
};

const foldersOf = (paths: Paths): readonly Want[] =>
  [`${paths.conf}/security`, paths.folder].map((path) =>
    directoryWant(path, 0o755, 'root', 'its keys are there'),
  );

export const givenFor = (goal: Goal, posture: Posture, paths: Paths): Given => {
  const input = { goal, posture, paths };
  return {
    posture,
    trust: paths.trust,
    namesHosts: posture.named === true,
    settings: isPlain(posture) ? {} : { ...settingsOf(input), [postureKey]: postureText(posture) },
    properties: propertiesOf(input),
    files: [],
  };
};

/** These waits delay no restart: the others' restarts are what ends them. */
const stopOf = (service: string, { problem, obstacles }: Decision): readonly Want[] => {
  if (problem?.until !== undefined) return [waitFor('barrier', problem.until, [service], problem.because)];
  if (problem !== undefined)
    return [{ ...refuse(`${service}: ${problem.because}`, problem.remedy), exit: 'config' }];
  return obstacles
    .filter(({ whom }) => whom.length > 0)
    .slice(0, 1)
    .map(({ until, whom }) => idleWait(until, whom, 'changing earlier would break connections'));
};

/** As prerequisites, so that `agent doctor` lists them. */
const missingOf = ({ problem }: Decision): DesiredStage['prerequisites'] =>
  problem?.missing === undefined
    ? []
    : [{ missing: problem.missing, remedy: problem.remedy, exit: 'config' }];

/** Keys that no posture of the service needs any more. A pending restart may still be rolled back to the running one. */
const leftovers = ({ runs, written, onDisk }: Security, wanted: Posture, paths: Paths): readonly Want[] => {
  const all = [runs, written, wanted];
  const keys = Math.max(...all.map((one) => signingKeysOf(one).length));
  const hasCertificate = all.some((one) => one?.authorities !== undefined);
  const hasToken = all.some((one) => one?.keys !== undefined);
  return [
    ...(onDisk.keys.filter(canSign).length > keys ? paths.keys.slice(keys).toReversed() : []),
    ...(onDisk.tokens.length > 0 && !hasToken
      ? [...(onDisk.tokens[0]?.agent ? [paths.agentToken] : []), paths.token]
      : []),
    ...(onDisk.authorities.length > 0 && !hasCertificate ? [paths.key, paths.certificate, paths.trust] : []),
  ].map((path) => ({ kind: 'absent', path, because: 'it is no longer used' }));
};

interface Noting {
  readonly decided: Posture;
  /** The service has turned off TLS and tokens, and their files are gone. */
  readonly isDone: boolean;
  readonly isUp: boolean;
}

const noteStages = (
  service: string,
  { state }: Facts,
  security: Security,
  { decided, isDone, isUp }: Noting,
) => {
  const noted = notedIn(state, service);
  const { invocation, runs } = security.invocation === undefined ? noted : security;
  const up = (invocation === noted.invocation && noted.up) || (security.invocation !== undefined && isUp);
  const notes = postureNote(service).write(isDone ? {} : { invocation, runs, up, decided });
  return isNoted(state, notes)
    ? []
    : [noteStage(service, 'posture', notes, 'it keeps its TLS and tokens until its next start')];
};

const isOver = (posture: Posture | undefined, { at }: Facts): boolean =>
  posture?.valid !== undefined && at.wall >= posture.valid[1];

export interface Secured {
  /** Undefined: its files may not be written. */
  readonly given: Given | undefined;
  readonly token: PostureMaterial['token'];
  /** What comes before its own wants; all of them while nothing is given. */
  readonly first: readonly Want[];
  /** Its process has an expired certificate, and its files a valid one. */
  readonly isOverdue: boolean;
  /** What the secret lacks. */
  readonly missing: DesiredStage['prerequisites'];
  /** `isUp`: its own stage waits for nothing. */
  readonly stages: (isUp: boolean) => readonly DesiredStage[];
}

export const secure = (
  { service, config }: ProfileInput<unknown>,
  home: Home & { readonly java: string },
  facts: Facts,
  security: Security,
): Secured => {
  const goal = goalOf(config, service);
  const paths = pathsOf(home, goal.profile);
  const self = lastKnown(facts.identity)?.value;
  const decision = decide({
    goal,
    security,
    parties: partiesOf(config, facts),
    decided: notedIn(facts.state, service).decided,
    isLeaving: self !== undefined && leavingBecause(facts, self) !== undefined,
  });
  const { material, lacksClass } = decision;
  const name = `${service}/security`;
  const folders = foldersOf(paths);
  const compiling = lacksClass
    ? [...folders, ...secondKeyWants(name, paths, home.java, home.libraries ?? '')]
    : [];
  const stop = [...compiling, ...stopOf(service, decision)];
  const missing = missingOf(decision);
  if (material === undefined) {
    const lost = refuse(
      `the keys of ${service} are gone from ${paths.folder}`,
      'put the options tls and tokens back',
    );
    return {
      given: undefined,
      token: undefined,
      first: stop.length > 0 ? stop : [lost],
      missing,
      isOverdue: false,
      stages: () => [],
    };
  }
  const { posture, token } = material;
  const wants = [...leftovers(security, posture, paths), ...stop];
  const isDone =
    wants.length === 0 && [goal.posture, posture, security.runs].every((one) => one && isPlain(one));
  return {
    given: {
      ...givenFor(goal, posture, paths),
      files: filesOf(material, paths, readersOf(home, posture, security.runs)),
    },
    token,
    missing,
    isOverdue: isOver(security.runs, facts) && !isOver(posture, facts),
    first: isPlain(posture) ? [] : folders,
    stages: (isUp) => [
      ...noteStages(service, facts, security, { decided: posture, isDone, isUp }),
      ...(wants.length === 0
        ? []
        : [{ ...sideStage({ service, name, timeoutMs: 300_000 }, wants), prerequisites: missing }]),
    ],
  };
};
