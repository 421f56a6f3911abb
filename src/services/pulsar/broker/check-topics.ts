/** The checks `topics` and `quotas`: of this host's broker, or of all. */
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { LineAnswer, Lines } from '../../../host/tcp/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { ProviderError } from '../../../model/errors.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Secret } from '../../../model/secret.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import type { Gaps } from './acknowledgements.ts';
import { brokerIn, brokersPath, type Observed, registeredAt } from './observed.ts';
import { producerProbe } from './quotas.ts';
import type { Admin } from './stuck-topics.ts';
import { type Survey, type Surveyed, Surveyor, type SurveyPart, survey } from './survey.ts';
import { agentToken, deniedBecause } from './token.ts';
import { evaluateQuotas, evaluateTopics, type Hindrances } from './verdict-topics.ts';

const faultOf = (answer: LineAnswer): ProviderError => {
  const remedy = "let this host reach the brokers' web port";
  if (answer.kind === 'silent' || answer.kind === 'unfinished')
    return new ProviderError('timeout', `its web port does not answer within ${answer.afterMs} ms`, remedy);
  if (answer.kind === 'too-long')
    return new ProviderError('invalid', `its answer is longer than ${answer.maxBytes} bytes`, remedy);
  const because = 'because' in answer ? answer.because : answer.kind;
  return new ProviderError('unreachable', `its web port gives no answer in HTTP: ${because}`, remedy);
};

/**
 * A client for any broker's admin API, at its registered address; undefined if that is unknown. It goes through `Lines`,
 * which use TLS wherever clients do. With HTTP/1.0, the body ends when the broker closes the connection.
 */
export const adminOf = (
  lines: Lines,
  { nodes, name }: { readonly nodes: Znodes | undefined; readonly name: string },
  token: Secret | undefined,
  { signal, deadlineMs }: CallContext,
): Admin | undefined => {
  const place = registeredAt(nodes, name, 'webServiceUrl');
  if (place === undefined) return undefined;
  const host = place.host.includes(':') ? `[${place.host}]` : place.host;
  return async (method, path, { ms, maxBytes }) => {
    const login = [
      `${method} /admin/v2/${path} HTTP/1.0\r\nHost: ${host}\r\n`,
      ...(token === undefined ? [] : ['Authorization: Bearer ', token, '\r\n']),
    ];
    const answer = await lines.ask(
      { ...place, service: 'broker', login, line: '\r\n', maxBytes },
      { signal, deadlineMs: Math.min(ms, deadlineMs) },
    );
    const head = answer.kind === 'answer' ? /^HTTP\/1\.\d (\d{3}).*?\r\n\r\n/s.exec(answer.text) : null;
    if (head === null) throw faultOf(answer);
    const location = /^location: *(\S+)/im.exec(head[0])?.[1];
    return { status: Number(head[1]), body: head.input.slice(head[0].length), ...(location && { location }) };
  };
};

interface Asking {
  readonly base: BaseFacts;
  readonly lines: Lines;
  readonly ctx: CallContext;
}

/** By broker. */
type Surveys = readonly (readonly [name: string, survey: Survey])[];

const surveyed = ({ base, lines, ctx }: Asking, nodes: Znodes | undefined, name: string): Surveyed => ({
  admin: adminOf(lines, { nodes, name }, agentToken(base), ctx),
  isBlocked: producerProbe(lines, brokerIn(nodes, name), agentToken(base), ctx),
});

export const surveyAll = (
  asking: Asking,
  nodes: Znodes | undefined,
  names: readonly string[],
): Promise<Surveys> => {
  const choice = { seed: asking.base.at.wall, again: [] };
  return Promise.all(names.map(async (name) => [name, await survey(surveyed(asking, nodes, name), choice)]));
};

export const evaluateSurveys = (
  surveys: Surveys | undefined,
  hindrances: Hindrances,
): readonly CheckVerdict[] => {
  const of = (part: SurveyPart) => surveys && new Map(surveys.map(([name, one]) => [name, one[part]]));
  return [evaluateTopics(of('topics'), hindrances), evaluateQuotas(of('quotas'), hindrances)];
};

/** One for the whole process, because it remembers what it found. */
const surveyor = new Surveyor();

/**
 * Checks the topics of this host's broker. Unknown results are left out: the host may still be healthy, and the cluster
 * check explains them.
 */
export const checkOwnTopics = async (
  asking: Asking,
  { zookeeper: { nodes }, unit }: Observed,
): Promise<{ readonly verdicts: readonly CheckVerdict[]; readonly gaps?: Gaps | undefined }> => {
  // An observation has the registration of its own broker only.
  const name = nodes?.children[brokersPath]?.find((one) => brokerIn(nodes, one) !== undefined);
  if (name === undefined) return { verdicts: [] };
  const start = lastKnown(unit)?.value.invocation ?? '';
  const found = await surveyor.take({ name, start }, surveyed(asking, nodes, name), asking.base.at);
  const verdicts = evaluateSurveys([[name, found]], { denied: deniedBecause(asking.base) });
  return { verdicts: verdicts.filter(({ outcome }) => outcome !== 'unknown'), gaps: found.gaps };
};
