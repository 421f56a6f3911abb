/** Orchestrator's systemd unit, with fingerprints of the configuration that it must have loaded. */

import { sha256 } from '../../lib/sha256.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import type { JsonObject } from '../../model/json.ts';
import { declareNote } from '../../model/note.ts';
import { lastKnown } from '../../model/reading.ts';
import type { UnitWant } from '../../model/want.ts';
import { dropInText, type OrchestratorSecrets, secretTags } from './desired-files.ts';
import { tlsUnitLines } from './desired-tls.ts';
import type { Tls } from './observe-tls.ts';
import type { Input } from './options.ts';
import { paths } from './paths.ts';
import { settingsTable } from './settings-table.ts';

const fingerprint = (value: unknown): string => sha256(JSON.stringify(value)).slice(0, 16);

/**
 * RaftNodes is in neither fingerprint. Peers are changed at runtime through the API, and the file only follows. The peers
 * are compared with raft-peers, never by hash.
 */
export const fingerprints = (
  settings: JsonObject,
  secrets: OrchestratorSecrets,
  tls?: Tls,
): { readonly hot: string; readonly cold: string } => {
  const takenAt = (key: string) =>
    tls && key === 'MySQLTopologyUseMutualTLS' ? 'hot' : settingsTable.get(key)?.taken;
  const of = (taken: 'hot' | 'restart') =>
    Object.entries(settings).filter(([key]) => key !== 'RaftNodes' && takenAt(key) === taken);
  const tags = secretTags(secrets);
  return {
    hot: fingerprint([of('hot'), tags.hot]),
    cold: fingerprint([
      of('restart'),
      tags.cold,
      dropInText,
      ...(tls ? [tlsUnitLines, tls.authorities, tls.certificate.chain] : []),
    ]),
  };
};

export const formedNote = declareNote('<service>.formed', "This host has been in raft's quorum", {
  incarnation: field.text('in which it has'),
});

/** Whether this host was part of the quorum once, in the present incarnation. */
export const hasFormed = (service: string, facts: Facts): boolean => {
  const note = formedNote(service);
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  return (
    note.exists(facts.state) &&
    (incarnation === undefined || note.read(facts.state).incarnation === incarnation)
  );
};

export const unitWant = (
  input: Input,
  facts: Facts,
  settings: JsonObject,
  secrets: OrchestratorSecrets,
  tls?: Tls,
): UnitWant => {
  const formed = hasFormed(input.service, facts);
  return {
    kind: 'unit',
    name: paths.unit,
    // After a power cut Orchestrator would start before the servers, and fail over masters that are only booting. So the
    // agent starts it, once this host's own server answers.
    enabled: false,
    running: true,
    ...fingerprints(settings, secrets, tls),
    reads: [
      paths.config,
      paths.credentials,
      paths.private,
      paths.dropIn,
      ...(tls ? [paths.authority, paths.certificate] : []),
    ],
    reload: 'signal',
    // It handles SIGHUP only once it has opened its database.
    reloadAfterMs: 3_000,
    restart: formed ? 'governed' : 'free',
    restartBecause: formed
      ? 'this host is part of the quorum, so hosts restart one at a time'
      : 'this host was never part of a quorum, so it may restart at any time',
    because: 'it watches the servers and recovers them',
  };
};
