/** An application of others, as its users know it: by HTTP, on the loopback of its host. */
import type { Host } from '../../../lab/bed/index.ts';

export interface Application {
  /** Rejects unless the application answers with success. A writer sends one request at a time. */
  write(entry: string, writer: number): Promise<void>;
  /** Every stored entry, as often as it is stored. */
  read(): Promise<readonly string[]>;
}

/** Longer than a failover, so that the application gives up before its client does. */
const longestSeconds = 150;

/** The JSON of an answer with a status below 400. `options` are curl's. */
export const request = async <T>(host: Host, url: string, ...options: readonly string[]): Promise<T> => {
  const curl = ['curl', '--silent', '--show-error', '--fail-with-body', '--max-time', `${longestSeconds}`];
  const { code, stdout, stderr } = await host.exec([...curl, ...options, url]);
  if (code !== 0) throw new Error(`${stderr} ${stdout}`.replaceAll(/\s+/g, ' ').slice(0, 300));
  return JSON.parse(stdout) as T;
};
