/** How readers reach the server, and what they remember between two observations. */
import type { Row } from '../../host/sql/port.ts';

/** Runs statements on one connection, and returns the rows of each. */
export type Ask = (statements: readonly string[]) => Promise<readonly (readonly Row[])[]>;

export { perServer } from '../common/per-server.ts';
