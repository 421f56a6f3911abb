/** The wants that let a crashed primary rejoin with the data that it has (the rejoin rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../../model/facts.ts';
import { pauseInForce } from '../../../model/state.ts';
import type { DesiredStage, DoWant, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { uuidOf } from '../datadir/desired/scratch.ts';
import type { Marker } from '../datadir/marker.ts';
import { command, evenFull, evenPaused, note, waitFor, write } from '../desired/steps.ts';
import { dialects } from '../dialect/index.ts';
import { selectErrant } from '../gtid/select.ts';
import { rollbackNote, savedNote } from '../notes.ts';
import type { DialectName, Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { identityWants } from '../replication/desired/server-id.ts';
import { type CrashDecision, decideCrash, type Tail } from './crash.ts';
import { findingNote } from './finding.ts';
import { recoveryFile, recoveryVariable, restartHoldFile } from './restart-script.ts';
import { savedPath, saveEffect, saveWant } from './unacknowledged.ts';

/**
 * The data gets a new identity, as a copy would. With the old one, MySQL would use the GTIDs again that it has rolled back, and
 * MariaDB would skip the transactions of its own that it fetches again.
 */
const prepareWants = (
  stage: string,
  input: Input,
  facts: Facts,
  { dialect, killedCommits }: Observed,
  { marker, tail }: { readonly marker: Marker; readonly tail: Tail },
): readonly Want[] => {
  const { service, options } = input;
  const { held, errant, executed, primaryHas, log, offset } = tail;
  const server = uuidOf(marker.server, held.epoch);
  const noted = rollbackNote(service).read(facts.state);
  if (noted.server === server && noted.log === log && noted.offset === offset) {
    const place = { stage, input, instance: held.holder.instance };
    return identityWants(place, facts, { ...marker, server, former: marker.server });
  }
  const file = savedPath(service, held.epoch, marker.server);
  const selection = selectErrant(dialect, errant, executed, primaryHas);
  const save = saveWant(stage, file, options.datadir, selection, saveEffect(marker, tail));
  const notes = {
    ...savedNote(service).write({ server, executed, file }),
    ...rollbackNote(service).write({ server, log, offset }),
    ...findingNote({ service, facts, dialect: dialects[dialect], killedCommits }, tail, errant, file),
  };
  return [save, note(stage, 'saved', { notes }, save.step.because)];
};

const release = (stage: string, because: string): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/file.remove/${restartHoldFile}`,
    kind: 'file.remove',
    path: restartHoldFile,
    lasting: true,
    because,
  },
});

const holdWants = (
  stage: string,
  facts: Facts,
  { server, restartHeld, unit, datadir }: Observed,
  decision: CrashDecision | undefined,
): readonly Want[] => {
  const free = (because: string) => (restartHeld ? [evenFull(evenPaused(release(stage, because)))] : []);
  if (pauseInForce(facts.state.pause, facts.at)) return free('the agent is paused');
  if (server.kind === 'unknown') {
    // A server that only does not answer may be about to be killed.
    const hasEnded = unit.kind === 'known' && !['active', 'deactivating'].includes(unit.value.active);
    return hasEnded && datadir.kind === 'known' && decision === undefined ? free('the server may start') : [];
  }
  const { semiSyncSource, semiSync, standby } = server.value;
  if (!semiSyncSource || semiSync?.waitsForever !== true || standby !== undefined)
    return free('no commit of this server waits for a replica');
  const because = 'after a crash, the primary waits for its agent';
  return restartHeld ? [] : [write(stage, restartHoldFile, 'root', `${because}\n`, because)];
};

/** A later log of the same name must never be cut. */
const forgetWants = (
  stage: string,
  { service }: Input,
  { state }: Facts,
  { server }: Observed,
): readonly Want[] =>
  server.kind === 'known' && !rollbackNote(service).isEmpty(state)
    ? [note(stage, 'over', { notes: rollbackNote(service).clear() }, 'crash recovery has ended')]
    : [];

export const rollbackStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const decision = decideCrash(input, facts, observed);
  const hold = `${service}/restart`;
  const prepare = `${service}/rollback`;
  const stage = (name: string, because: string, wants: readonly Want[]): readonly DesiredStage[] =>
    wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 10_000, because }, wants)];
  return [
    ...stage(hold, 'this server is or was the primary', holdWants(hold, facts, observed, decision)).map(
      (one) => ({ ...one, movesRoles: true as const, withoutBackoff: true as const }),
    ),
    ...stage(
      prepare,
      'this server has crashed as the primary',
      decision?.kind === 'prepare'
        ? prepareWants(prepare, input, facts, observed, decision)
        : forgetWants(prepare, input, facts, observed),
    ),
  ];
};

const truncation = 'truncate --no-create --size="<$2" "$1"; sync "$1"';

/**
 * Crash recovery commits the prepared transactions that the binary log has, and rolls back the others. MariaDB shortens the log itself,
 * and only by what is still prepared. MySQL keeps the GTID of a committed transaction in InnoDB too, so there one stays errant.
 */
const shorten = (stage: string, dialect: DialectName, log: string, offset: number): readonly Want[] => {
  const because = 'crash recovery is to roll back the transactions that the new primary lacks';
  const wants =
    dialect === 'mariadb'
      ? [write(stage, recoveryFile, 'root', `${recoveryVariable}=--init-rpl-role=SLAVE\n`, because)]
      : [
          command(
            stage,
            'truncate',
            ['/bin/sh', '-ec', truncation, 'truncate', log, String(offset)],
            because,
            'mysql',
          ),
        ];
  return wants.map((want) => ({ ...want, step: { ...want.step, logged: true } }));
};

/** What comes before the start of the server, in its own stage. */
export const recoveryWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const { service } = input;
  const decision = decideCrash(input, facts, observed);
  if (decision === undefined) return [];
  if (decision.kind === 'roll back') {
    const { marker, log, offset } = decision;
    // MariaDB may refuse to start with the option. A power loss during its recovery takes the option away.
    const notes = rollbackNote(service).write({
      server: marker.server,
      log,
      offset,
      triedIn: facts.host.bootId,
    });
    return [
      ...shorten(service, observed.dialect, log, offset),
      note(service, 'rollback', { notes }, 'a rollback is tried once in each boot'),
      release(service, 'the server may start'),
    ];
  }
  const { unit } = dialects[observed.dialect];
  const until = decision.kind === 'wait' ? decision.until : 'its unacknowledged transactions are saved';
  const because = `it has crashed as the primary, and a start now would commit what no replica has acknowledged; to start it anyway: systemctl restart ${unit}`;
  return [{ ...waitFor('barrier', until, ['this host'], because), due: facts.at.mono + 500 }];
};
