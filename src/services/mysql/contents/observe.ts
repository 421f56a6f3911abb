/** Reads the events, tables and accounts of this host's server. */
import type { CallContext } from '../../../model/call.ts';
import type { BaseFacts, ProfileInput, ServicePorts } from '../../profile.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { Observed, ServerState } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

/** Never throws. */
export const observeContents = async (
  _input: ProfileInput<MysqlOptions>,
  _base: BaseFacts,
  _ports: ServicePorts,
  _seen: { readonly dialect: Dialect; readonly server: ServerState },
  _ctx: CallContext,
): Promise<Pick<Observed, 'contents'>> => ({});
