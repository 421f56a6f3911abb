/** The wants that fence this host's server in a pass (the closing rule in docs/roles.md). Pure. */
import type { Want } from '../../../model/want.ts';
import { evenPaused, sql } from './steps.ts';
import type { Turn } from './turn.ts';

/** Makes a writable server read-only, and disconnects its clients. */
export const fenceWant = ({ stage, input, dialect }: Turn, because: string): Want =>
  evenPaused(sql(stage, 'close', input.options.socket, dialect.close, because));

/** For a former primary that is read-only: disconnects its clients, and stops it from waiting for replicas. */
export const disconnectWant = ({ stage, input, dialect }: Turn, because: string): Want =>
  evenPaused(sql(stage, 'disconnect', input.options.socket, dialect.close, because));
