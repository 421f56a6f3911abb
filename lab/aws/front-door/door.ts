/** The front door: what happens to a call between its caller and moto. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultEffect } from '../types.ts';
import { callerArn, userIdentity } from './callers.ts';
import { commandAction } from './commands.ts';
import type { Door } from './context.ts';
import { type AwsError, broken, denied, errorAnswer, invalid, skewed, throttled } from './errors.ts';
import { lifecycleAction } from './lifecycle.ts';
import { pretends, refusal } from './limits.ts';
import { listAnswer } from './listing.ts';
import { xmlLists } from './lists.ts';
import type { MotoLink } from './moto-link.ts';
import { overlayVersions, parameterRefusal, withTier } from './parameters.ts';
import { isAllowed, mayDecrypt } from './policy.ts';
import { describeRefreshes } from './refreshes.ts';
import { type Answer, type AwsRequest, bed, readRequest, withParams } from './request.ts';
import { rootVolumeAction } from './root-volumes.ts';
import { route53Action } from './route53.ts';
import { resume, shapeJson } from './shape.ts';
import { asDelivered } from './sns.ts';
import { modificationRefusal } from './volumes.ts';
import { disruption } from './zones.ts';

function unknown(door: Door, request: AwsRequest, because: string): Answer {
  const { service, action, host } = request;
  door.log.unknown({ service, action, host, because });
  const message = `the emulator does not know ${service} ${action}: ${because}`;
  return errorAnswer(request, { status: 501, code: 'NotImplementedByEmulator', message });
}

/** moto says by HTML or by an empty 404 that it cannot. The reason comes into its log a moment later. */
async function inability(moto: MotoLink, { status, headers, body }: Answer): Promise<string | undefined> {
  if (status >= 500 && headers['content-type']?.startsWith('text/html')) {
    await sleep(20);
    return `moto answered ${status}: ${moto.lastError()}`;
  }
  return status === 404 && String(body).trim() === '' ? 'moto has no such action' : undefined;
}

/** moto's answer, or the 501 that makes the test fail. */
export async function askMoto(door: Door, request: AwsRequest): Promise<Answer> {
  const pretence = pretends(request);
  if (pretence !== undefined) return unknown(door, request, pretence);
  if (request.service === 'unknown') return unknown(door, request, 'no service of ours signs like that');
  if (door.moto === undefined) return unknown(door, request, 'moto is not running behind the front door');
  const answer = await door.moto.forward(request);
  const because = await inability(door.moto, answer);
  return because === undefined ? answer : unknown(door, request, because);
}

/** GetParametersByPath with the page size that a test asks for. */
function sized(door: Door, request: AwsRequest): AwsRequest {
  const size = door.state.pageSizes.get(request.action);
  if (size === undefined || request.protocol !== 'json') return request;
  const params = { ...request.params, [request.service === 'dynamodb' ? 'Limit' : 'MaxResults']: size };
  return { ...withParams(request, {}), params, body: Buffer.from(JSON.stringify(params)) };
}

/** Undefined for what moto answers. */
function ownAnswer(door: Door, request: AwsRequest): Answer | undefined {
  if (request.service === 'route53')
    return route53Action(request, door.state) ?? unknown(door, request, 'the front door has no such action');
  if (request.action === 'DescribeInstanceRefreshes') return describeRefreshes(request, door.state);
  if (request.action === 'GetCallerIdentity') return userIdentity(request, door.state);
  return lifecycleAction(request, door.state);
}

async function goodAnswer(door: Door, original: AwsRequest): Promise<Answer> {
  const request = await withTier(door, resume(original));
  if (request.host !== bed && !(await isAllowed(door, request)))
    return errorAnswer(request, denied(request, callerArn(request, door.state)));
  if (request.host !== bed && !mayDecrypt(door, request))
    return errorAnswer(request, invalid('AccessDeniedException', 'Access to KMS is not allowed'));
  const refused =
    refusal(request, door.state) ??
    (await modificationRefusal(door, request)) ??
    (await parameterRefusal(door, request));
  if (refused) return errorAnswer(request, refused);
  const own =
    ownAnswer(door, request) ??
    (await commandAction(door, request)) ??
    (await rootVolumeAction(door, request));
  if (own) return own;
  if (xmlLists[request.action]) return listAnswer(door, request, askMoto);
  const answer = await askMoto(door, asDelivered(sized(door, request)));
  if (answer.status !== 200 || request.protocol !== 'json' || request.host === bed) return answer;
  const body: Record<string, unknown> = JSON.parse(String(answer.body) || '{}');
  overlayVersions(request, body, door.state);
  door.faults.shape(request, (effect) => shapeJson(request, body, effect));
  const isHidden = request.action === 'GetParameter' && body['Parameter'] === undefined;
  return isHidden
    ? errorAnswer(request, invalid('ParameterNotFound', 'Parameter not found.'))
    : { ...answer, body: JSON.stringify(body) };
}

function errorFor(request: AwsRequest, effect: FaultEffect): AwsError | undefined {
  switch (effect.kind) {
    case 'throttle':
      return throttled(request);
    case 'error':
      return broken(request, effect.status, effect.code);
    case 'denied':
      return denied(request);
    case 'skew':
      return skewed(request, 'RequestTimeTooSkewed');
    default:
      return undefined;
  }
}

function send(response: ServerResponse, answer: Answer, date?: Date): void {
  if (date) response.setHeader('date', date.toUTCString());
  response.writeHead(answer.status, { ...answer.headers, 'content-length': Buffer.byteLength(answer.body) });
  response.end(answer.body);
}

/** Answers with the status that the caller saw, 0 for none. */
async function endIn(
  door: Door,
  request: AwsRequest,
  response: ServerResponse,
  { id, effect }: { readonly id: number; readonly effect: FaultEffect },
): Promise<number> {
  const error = errorFor(request, effect);
  if (error) {
    const date = effect.kind === 'skew' ? new Date(Date.now() + (effect.offsetMs ?? 0)) : undefined;
    send(response, errorAnswer(request, error), date);
    return error.status;
  }
  const { socket } = response;
  if (effect.kind === 'silence' && socket) {
    door.faults.hang(socket, id);
    return 0;
  }
  if (effect.kind === 'drop' && effect.after) await goodAnswer(door, request);
  socket?.resetAndDestroy();
  return 0;
}

async function serve(door: Door, request: AwsRequest, response: ServerResponse): Promise<number> {
  const { delayMs, ending } = door.faults.before(request);
  if (delayMs > 0) await sleep(delayMs);
  if (ending) return endIn(door, request, response, ending);
  const effect = disruption(request, door.state);
  if (effect) return endIn(door, request, response, { id: 0, effect });
  const answer = await goodAnswer(door, request);
  send(response, answer);
  return answer.status;
}

async function handle(
  door: Door,
  message: IncomingMessage,
  response: ServerResponse,
  host: string,
): Promise<void> {
  const request = await readRequest(message, host);
  if (host === bed) {
    send(response, await goodAnswer(door, request));
    return;
  }
  const { service, action } = request;
  const answered = door.log.begin({ service, action, host });
  answered(await serve(door, request, response));
}

/** `host` overrides the source address (the control socket has none). */
export const doorListener =
  (door: Door, host?: string): RequestListener =>
  (message, response) => {
    const source = host ?? message.socket.remoteAddress?.replace('::ffff:', '') ?? '';
    handle(door, message, response, source).catch((error: unknown) => {
      door.log.unknown({
        service: 'unknown',
        action: message.url ?? '',
        host: source,
        because: String(error),
      });
      response.destroy();
    });
  };
