/** Sends one command of the SDK under a source's deadline. */
import type { AwsSource } from './client.ts';

/** What all clients and commands of the SDK have in common. */
interface Client {
  send(command: never, options: { abortSignal: AbortSignal }): Promise<unknown>;
}
interface Command<Output> {
  resolveMiddleware(...stack: never[]): (input: never) => Promise<{ output: Output }>;
}

export const send = <Output>(
  source: AwsSource,
  action: Parameters<AwsSource['call']>[0],
  client: Client,
  command: Command<Output>,
): Promise<Output> =>
  source.call(action, (abortSignal) => client.send(command as never, { abortSignal }) as Promise<Output>);
