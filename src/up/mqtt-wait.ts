/** Waits for the MQTT broker that a JSON process file names. */
import type { LineAnswer } from '../host/tcp/port.ts';
import { tcpLines } from '../host/tcp/tcp.ts';
import { again, poll } from '../lib/poll.ts';
import { OperatorError } from '../model/errors.ts';
import type { Broker } from './config/legacy-json.ts';

const patienceMs = 5_000;
const betweenMs = 100;

const whyNot = (answer: LineAnswer): string => {
  if (answer.kind === 'refused') return 'nothing listens there';
  return answer.kind === 'unreachable' ? answer.because : 'it accepts no connection';
};

/** Throws `unavailable` unless it takes a connection within 5 s. */
export const awaitBroker = async ({ address, host, port }: Broker, signal: AbortSignal) => {
  const lines = tcpLines();
  const until = performance.now() + patienceMs;
  await poll({ everyMs: betweenMs, withinMs: patienceMs, signal }, async (isOver) => {
    const deadlineMs = Math.max(until - performance.now(), betweenMs);
    const answer = await lines.ask({ host, port, line: '', until: '' }, { signal, deadlineMs });
    if (answer.kind === 'answer') return undefined;
    if (!isOver()) return again;
    throw new OperatorError(
      'unavailable',
      `the MQTT broker at ${address} could not be reached for 5 s (${whyNot(answer)}), so nothing was started`,
      `check the broker on its host: systemctl status mosquitto; ss -ltn 'sport = :${port}'\nor name another: agent up --mqtt-broker HOST:PORT`,
    );
  });
};
