/** What each agent does after each recorded recovery is what the table beside this file says. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { PeerAnswer } from '../../src/model/peer.ts';
import { known } from '../../src/model/reading.ts';
import type { Want } from '../../src/model/want.ts';
import { desired } from '../../src/services/mysql/desired.ts';
import { mariadb } from '../../src/services/mysql/dialect/mariadb.ts';
import * as by from '../support/builders/mysql.ts';
import { noted } from '../support/builders/mysql-follow.ts';
import { inputOf, living, told } from '../support/builders/mysql-stages.ts';
import { momentOf, type RecordedServer } from '../support/recordings/moments.ts';
import { viewOf } from '../support/recordings/view.ts';

const rows = readFileSync(join(import.meta.dirname, 'recorded-roles.txt'), 'utf8')
  .split('\n')
  .map((line) => line.split(/ {2,}/))
  .filter((cells) => cells.length === 5)
  .map(([recording = '', part = '', now = '', epochs = '', then = '']) => ({
    recording: `hooks-${recording}`,
    part,
    now,
    then,
    epochs: epochs.split(' '),
  }));

/** Of what is wanted, with its reasons: the first that fits. */
const phrases: readonly (readonly [RegExp, string])[] = [
  [/server\.close\/close/, 'closes'],
  [/server\.close\/disconnect/, 'disconnects'],
  [/store\.create\/writer/, 'claims'],
  [/sql\.run\/apply/, 'applies'],
  [/sql\.run\/(follow|start)/, 'is set up'],
  [/names 10\.0\.0\.(\d), which has not claimed/, 'waits for $1'],
  [/the server of i-(\d) .* is read-only or unreachable/, 'waits: $1 lives'],
  [/recovery \S+ runs/, 'waits for its end'],
  [/it is moved back in 30 s/, 'is moved back later'],
  [/somebody set read_only/, 'stays closed'],
  [/receiver stopped, applier stopped/, 'stands still'],
  [/sql\.run\/accounts/, 'writes'],
  [/^(\S+state\.note\/following.*)?$/, 'follows'],
];

const inWords = (wants: readonly Want[]): string => {
  const all = [...told(wants), ...wants.flatMap((w) => ('because' in w ? w.because : []))].join('; ');
  const [pattern, words] = phrases.find(([fits]) => fits.test(all)) ?? [/$/, all];
  return words.replace('$1', pattern.exec(all)?.[1] ?? '');
};

/** Recorded on one machine; the builders' hosts have addresses of their own. */
const moved = <T>(value: T): T => JSON.parse(JSON.stringify(value).replaceAll('127.0.0.', '10.0.0.'));

const idOf = ({ host }: RecordedServer): string => `i-${host.slice(-1)}`;

const observedOf = (server: RecordedServer) => {
  const { replica, readOnly, executed } = server;
  const answer = replica === undefined ? [] : [{ ...moved(replica), Master_User: 'replication' }];
  const position = { slave_pos: replica?.['Gtid_Slave_Pos'] ?? '' };
  const replication = mariadb.readReplication(answer, [[position]]);
  const state = { blank: false, readOnly, executed, ...(replication === undefined ? {} : { replication }) };
  return by.observed(idOf(server), { server: by.server(idOf(server), state) });
};

const peerOf = (server: RecordedServer): PeerAnswer => {
  const { executed, readOnly } = server;
  return server.up
    ? by.peer(idOf(server), { acknowledged: 1, voters: 1 }, { executed, readOnly, blank: false })
    : by.silent(idOf(server));
};

/** Of each living host, while the record has these epochs, all of them opened. */
const doings = (moment: ReturnType<typeof momentOf>, epochs: readonly string[]) => {
  const { servers } = moment;
  const view = moved({ ...viewOf(moment), asked: by.now });
  const recoveries = view.recoveries.map(({ uid }) => uid);
  const writers = epochs.map((n, i) => by.writerEntry(i + 1, `i-${n}`, i === 0 ? {} : { recoveries }));
  const opened = writers.map(({ epoch }) => by.openedEntry(epoch));
  const opening = { epoch: 1, start: 'start-1', phase: 'open' };
  const fenced = { incarnation: 'inc-1', epoch: 1, gtids: '' };
  return servers
    .filter(({ up }) => up)
    .map((self) => {
      const facts = living(idOf(self), {
        arbiter: known(view, by.now),
        roles: known(by.record({ writers, opened }), by.now),
        peers: servers.filter((server) => server !== self).map(peerOf),
        peersAsked: by.now.mono,
        writability: { mysql: { open: !self.readOnly, since: by.now.mono - 4_000 } },
        state: {
          ...noted(
            {},
            { 'mysql.opening': opening, ...(epochs.length > 1 ? { 'mysql.fenced': fenced } : {}) },
          ),
          acknowledged: { incarnation: 'inc-1', epoch: writers.length, voters: 1 },
        },
      });
      const stages = desired(inputOf(), facts, observedOf(self));
      const roles = stages.filter(({ name }) => /\/(close|role)$/.test(name));
      return { self, does: `${idOf(self).slice(2)} ${inWords(roles.flatMap(({ wants }) => wants))}` };
    });
};

const isHost = (number: string | undefined) => (server: RecordedServer) => idOf(server) === `i-${number}`;

describe('after each recorded recovery', () => {
  it.each(rows)('$recording, $part: $now', ({ recording, part, now, epochs, then }) => {
    const moment = momentOf(recording, part);
    const first = doings(moment, ['1']);
    expect(first.map(({ does }) => does).join(', ')).toBe(now);

    const isWriter = isHost(epochs.at(-1));
    const servers = moment.servers.map((server) => {
      const { replica: _none, ...open } = { ...server, up: true, readOnly: false };
      return isWriter(server) ? open : server;
    });
    const others = doings({ ...moment, servers }, epochs).filter(({ self }) => !isWriter(self));
    expect(others.map(({ does }) => does).join(', ') || '-').toBe(then);
  });

  it('none is left out', () => {
    const files = readdirSync(join(import.meta.dirname, '..', 'fixtures', 'orchestrator'));
    const hooks = files.filter((file) => file.startsWith('hooks-')).map((file) => file.slice(0, -5));
    expect([...new Set(rows.map(({ recording }) => recording))].toSorted()).toEqual(hooks.toSorted());
  });
});
