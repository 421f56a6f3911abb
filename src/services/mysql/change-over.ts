/** What a change-over means for this server (the change-over rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import type { RoleRecord } from '../../model/roles.ts';
import { waitsForTwo } from '../../protocol/durability/terms.ts';
import { changeOverOf, hasSafeDefaults } from '../../protocol/record/change-over.ts';
import { changeOverReport, publishComing, type Settings } from '../../protocol/terms/change-over-report.ts';
import { isAdopted, wantedDurability } from '../../protocol/terms/origin.ts';
import type { Observed, ServerState } from './observed.ts';
import type { Input } from './options.ts';
import { awaitsLossless, isByAgents, mayWaitForTwo } from './replication/failover-option.ts';
import { certificateSettings, hasTlsByDefault, mayBePinned, tlsModeOf } from './tls/mode.ts';

const isLossless = ({ options: { durability } }: Input, record: RoleRecord | undefined): boolean =>
  wantedDurability(durability, record) === 'lossless';

/** MySQL loads the plugins of semi-synchronous replication only at its start. An option that asks for them restarts it anyway. */
export const lacksPlugins = (input: Input, record: RoleRecord | undefined, server: ServerState): boolean =>
  server.lacksSemiSync === true &&
  input.options.durability === undefined &&
  changeOverOf(record) !== undefined &&
  isLossless(input, record);

const lacksTls = ({ options }: Input, record: RoleRecord | undefined, server: ServerState): boolean =>
  server.networking && !server.offersTls && options.tls === undefined && tlsModeOf(options, record) !== 'off';

/** Until the change-over, each server speaks for itself. Then the record has decided. */
const keepsCertificate = ({ options }: Input, record: RoleRecord, { dialect, server }: Observed): boolean =>
  options.tls === undefined &&
  certificateSettings(options.settings).length === 0 &&
  isAdopted(record) &&
  (hasSafeDefaults(record) ? !hasTlsByDefault(record) : mayBePinned(dialect, lastKnown(server)?.value));

export const publishChangeOver = (input: Input, { roles, at }: Facts, observed: Observed): Published => {
  const record = lastKnown(roles)?.value;
  const server = lastKnown(observed.server)?.value;
  const settingsOf: Settings = (one) => ({
    lossless: isLossless(input, one),
    failover: isByAgents(input, one),
    acknowledgements:
      observed.dialect === 'mysql' && isLossless(input, one) && mayWaitForTwo(input, one) && waitsForTwo(one),
    tls: tlsModeOf(input.options, one),
  });
  const restarts =
    changeOverOf(record) &&
    server &&
    (lacksPlugins(input, record, server) || lacksTls(input, record, server));
  return {
    ...publishComing(record, settingsOf, input.options.maintenance_window, at.wall),
    ...changeOverReport.write({
      restartsToChange: restarts || undefined,
      keepsCertificate: (record && keepsCertificate(input, record, observed)) || undefined,
      awaitsLossless: awaitsLossless(input, record) || undefined,
    }),
  };
};
