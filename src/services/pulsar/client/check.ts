/** Checks the client configuration: looks up a topic at each broker in client.conf, as a client on this host would. */

import type { BaseFacts, Check, ServicePorts } from '../../../engine/profile/profile.ts';
import type { HttpAnswer, HttpRequest } from '../../../host/http/port.ts';
import { capped } from '../../../lib/deadline.ts';
import { messageOf } from '../../../lib/message.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type CheckVerdict, timed } from '../../common/check-verdict.ts';
import { clientToken, isAccessDenied, withBearerToken } from '../broker/token.ts';
import { definePulsarCheck } from '../define-check.ts';
import { givenIn } from '../security/given.ts';
import { writtenIn } from './brokers.ts';
import { observe } from './observe.ts';
import type { ClientOptions } from './options.ts';

const answerMs = 2_000;

/** Why a broker did not name the topic's owner; undefined if it did. */
type LookupError = string | undefined;

const lookUp = async (
  { url, ...trust }: Pick<HttpRequest, 'url' | 'trust'>,
  { secrets }: BaseFacts,
  { http }: ServicePorts,
  ctx: CallContext,
): Promise<LookupError> => {
  const token = clientToken(lastKnown(secrets)?.value);
  const broker = withBearerToken(token, http);
  const ask = (place: string): Promise<HttpAnswer> =>
    broker.request({ method: 'GET', url: place, ...trust }, capped(ctx, answerMs));
  try {
    const first = await ask(url);
    // The owner itself is asked next, as a client would.
    const owner = first.status === 307 ? first.headers['location'] : undefined;
    const { status, body } = owner === undefined ? first : await ask(owner);
    if (token === undefined && isAccessDenied(status)) return 'it asks for a token: set the option role';
    return status === 200 ? undefined : `HTTP ${status}: ${body.slice(0, 200)}`;
  } catch (error) {
    return messageOf(error);
  }
};

/** Evaluates the lookups. `results`: by broker. */
export const evaluateLookup = (results: ReadonlyMap<string, LookupError>): CheckVerdict => {
  const say = definePulsarCheck(
    'lookup',
    'member',
    'each broker answers a topic lookup',
    'that a message is taken there, nor that each client uses this file',
  );
  if (results.size === 0) return say('unknown', 'no brokers', 'client.conf names none yet');
  const problems = [...results].flatMap(([name, why]) => (why === undefined ? [] : [`${name}: ${why}`]));
  const good = results.size - problems.length;
  const found = `${good} of ${results.size} do`;
  if (problems.length === 0) return say('pass', found, 'each was asked from this host');
  return say(good === 0 ? 'fail' : 'degraded', found, problems.join('; '));
};

export const check: Check<ClientOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const { conf } = await observe(input, base, ports);
    const { posture, trust: file, namesHosts } = givenIn(input.options);
    const isSecure = posture.speaks.includes('broker');
    const trust = isSecure ? { trust: { file, anyName: !namesHosts } } : {};
    const results = writtenIn(lastKnown(conf)?.value).map(async (name) => {
      const url = `${isSecure ? 'https' : 'http'}://${name}/lookup/v2/topic/persistent/${input.options.topic}`;
      return [name, await lookUp({ url, ...trust }, base, ports, ctx)] as const;
    });
    return [evaluateLookup(new Map(await Promise.all(results)))];
  });
