/** Reduces a message, which may quote a row or a password, to the known phrases in it. Pure. */
import { omitted } from './allow.ts';

/** A test finds each of these in the sources. */
export const agentPhrases = [
  'a stage failed because of a bug in the agent',
  'removed what interrupted writes left behind',
  'cycle failed',
  'after the cycle',
  'role change in progress',
  'a pass of the roles failed',
  'failover hook',
  'failover events stay in the inbox',
  'sending a copy',
  'the promotion is canceled',
  'the rebuild is canceled',
  'the automatic rebuild cannot start now',
  'this server cannot replicate',
  'a switchover from',
  'the switchover to',
  'the new configuration is refused',
  'the configuration was read again',
  'a request failed',
  'the server was fenced while no agent ran',
  'could not be fenced',
  'was fenced by its agent',
  'will be fenced when its lease expires',
  'has a lease',
  'the agent did not run for',
  'write probe',
  'was not committed',
  'commits wait',
  'nothing to do',
  'no agent listens',
  'the first cycle has not finished yet',
  'no answer',
  'did not come up',
  'there is no such file',
  'no permission',
  'unknown key',
];

const topics = [
  'converged',
  'waiting',
  'pending',
  'paused',
  'failed',
  'refused',
  'unreachable',
  'timed out',
  'throttled',
  'errant',
  'read-only',
  'majority',
  'role store',
  'certificate',
  'replication',
  'backup',
  'not running',
];

const serverPhrases = [
  'access denied',
  'duplicate entry',
  "can't find record",
  'deadlock found',
  'lock wait timeout',
  'too many connections',
  'lost connection',
  'error connecting',
  'error reconnecting',
  'got fatal error 1236',
  'relay log read failure',
  'ready for connections',
  'shutdown complete',
  'crash recovery',
  'assertion failure',
  'got signal',
  'corrupt',
  'unknown variable',
  'password authentication failed',
  'ready to accept connections',
  'OutOfMemoryError',
  'session expired',
];

const systemPhrases = [
  'no space left on device',
  'out of memory',
  'permission denied',
  'connection refused',
  'address already in use',
  'too many open files',
  'input/output error',
  'read-only file system',
  'starting',
  'started',
  'stopping',
  'stopped',
  'main process exited',
  'scheduled restart job',
  'watchdog timeout',
  'ENOENT',
  'EACCES',
  'ENOSPC',
  'ECONNREFUSED',
  'ECONNRESET',
  'ETIMEDOUT',
  'EADDRINUSE',
  'TypeError',
  'RangeError',
  'ReferenceError',
];

const known = new Map(
  [...agentPhrases, ...topics, ...serverPhrases, ...systemPhrases].map((one) => [one.toLowerCase(), one]),
);

/** The longest first, so that it wins over a phrase with which it begins. */
const pattern = new RegExp(
  `\\b(?:${[...known.keys()].sort((a, b) => b.length - a.length).join('|')})\\b`,
  'g',
);

/** The result is made of the lists above. No character of the message is copied. */
export const phrases = (message: unknown): string => {
  if (message === '') return '';
  const found = typeof message === 'string' ? message.toLowerCase().match(pattern) : null;
  return found === null ? omitted : [...new Set(found)].map((one) => known.get(one)).join(' … ');
};
