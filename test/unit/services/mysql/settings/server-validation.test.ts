/** New settings are shown to the server first: what it is asked, what its words mean, and that nothing changes when it refuses. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import type { ValidationWant } from '../../../../../src/model/want.ts';
import { dialects } from '../../../../../src/services/mysql/dialect/index.ts';
import type { DialectName } from '../../../../../src/services/mysql/observed.ts';
import { optionsSchema } from '../../../../../src/services/mysql/options.ts';
import { variableName } from '../../../../../src/services/mysql/settings/reserved.ts';
import { validationWant } from '../../../../../src/services/mysql/settings/server-validation.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { stagesOf } from '../../../../support/builders/mysql-stages.ts';
import { EngineHost, stepIds } from '../../../../support/engine/host.ts';

const path = dialects.mariadb.configPath;

/** What is made of such settings once the server has said this. */
const judged = (
  settings: JsonObject,
  said: readonly string[],
  known: readonly string[] | null = [],
  name: DialectName = 'mariadb',
): ValidationWant | undefined => {
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${value}`);
  const file = { kind: 'file', path: dialects[name].configPath, mode: 0, owner: '', group: '' } as const;
  const state = { ...emptyState, notes: { 'mysql.judged': { lines, said, known } } };
  const files = [{ ...file, content: [lines.join('\n')], because: '' }];
  return validationWant('mysql', optionsSchema.parse({ settings }), dialects[name], files, { state })[0];
};
const refused = (...args: Parameters<typeof judged>) =>
  Object.fromEntries(
    (judged(...args)?.settings ?? []).flatMap(({ line, answer }) =>
      answer?.refused === undefined ? [] : [[line.split(' ')[0], answer.refused]],
    ),
  );

it.for(['plugin_dir', 'loose-plugin-dir', 'plugin_di', 'basedir', 'wsrep_provider'])(
  'a preview does not show %s to the server, which would load a library from there',
  (key) => {
    const options = { ...optionsSchema.parse({}), settings: { [key]: '/tmp', max_connections: 9 } };
    const content = [`${variableName(key)} = /tmp\nmax_connections = 9`];
    const files = [{ kind: 'file', path, mode: 0, owner: '', group: '', content, because: '' } as const];
    const shown = (more: { isPreview?: true }) =>
      validationWant('mysql', options, dialects.mariadb, files, { state: emptyState, ...more })[0]?.settings
        .length;
    expect([shown({}), shown({ isPreview: true })]).toEqual([2, 1]);
  },
);

describe("the server's validation messages", () => {
  it('refuse a value that it cannot read, and one that it would misread', () => {
    const said = [
      "[ERROR] Buffered error: Unknown suffix '_' used for variable 'max_connections' (value '12_000'). Legal suffix characters are: K, M, G, T, P, E",
      "[Warning] option 'slow_query_log': boolean value 'yes' wasn't recognized. Set to OFF.",
      "[ERROR] /usr/sbin/mariadbd: Error while setting value 'yes' to 'event_scheduler'",
    ];
    const settings = { max_connections: '12_000', slow_query_log: 'yes', event_scheduler: 'yes', a: 'yes' };
    expect(refused(settings, said)).toEqual({
      max_connections: said[0],
      slow_query_log: said[1],
      event_scheduler: said[2],
    });
  });

  it('refuse nothing that it only adjusts, or that another file says', () => {
    const said = [
      "[Warning] option 'sort_buffer_size': unsigned value 1 adjusted to 1024",
      "[ERROR] /usr/sbin/mariadbd: Error while setting value '12_000' to 'max_connections'",
      "[Warning] option 'general_log': boolean value 'no' wasn't recognized. Set to OFF.",
    ];
    const settings = { sort_buffer_size: 1, max_connections: 12_000, general_log: 'no' };
    expect(refused(settings, said)).toEqual({});
  });

  it('refuse an unknown name only when the running server does not know it either', () => {
    const said = [
      "[Warning] [MY-000067] [Server] unknown variable 'loose-max_conections=500'.",
      "[Warning] [MY-000067] [Server] unknown variable 'loose-audit_log_policy=ALL'.",
    ];
    const settings = { max_conections: 500, audit_log_policy: 'ALL' };
    expect(refused(settings, said, ['audit_log_policy'], 'mysql')).toEqual({
      max_conections: "[Warning] [MY-000067] [Server] unknown variable 'max_conections=500'.",
    });
    expect(refused(settings, said, null, 'mysql')).toEqual({});
    expect(refused({ loose_max_conections: 500 }, said, [], 'mysql')).toEqual({});
  });

  it('are asked for with the values as an option file has them', () => {
    const settings = { sql_mode: '"ANSI,STRICT_ALL_TABLES"', loose_x: 1, tmpdir: '/a\\sb' };
    expect(judged(settings, [])?.settings.map(({ argument }) => argument)).toEqual([
      '--loose-sql_mode=ANSI,STRICT_ALL_TABLES',
      '--loose-x=1',
      '--loose-tmpdir=/a b',
    ]);
  });
});

describe('a replica in use whose configuration gets new settings', () => {
  let host: EngineHost;
  const stageWith = (settings: JsonObject) =>
    stagesOf(by.facts('i-2', { state: host.state }), by.observed('i-2'), { settings })[0];
  const pass = (settings: JsonObject) => host.pass([stageWith(settings)]);
  const text = async () => (await host.files.inspect(path, { text: true })).text ?? '';
  const asked = () => host.processes.calls.filter((line) => line.includes('--help'));
  const refusal =
    "2026-01-01  0:10:00 0 [Warning] option 'slow_query_log': boolean value 'yes' wasn't recognized. Set to OFF.";

  beforeEach(async () => {
    host = new EngineHost();
    host.units.put('mariadb.service');
    host.packages.present.set('mariadb-server', '10.11');
    for (let n = 0; n < 4; n += 1) await pass({ slow_query_log: true });
    expect(host.units.of('mariadb.service').active).toBe('active');
    expect(asked()).toEqual([]);
  });

  it('asks the server once, out of reach of its data, and then writes them', async () => {
    for (let n = 0; n < 4; n += 1) await pass({ slow_query_log: true, max_connections: 500 });
    expect(asked()).toEqual(['/usr/sbin/mariadbd --help --verbose --loose-max_connections=500']);
    expect(host.processes.transient).toMatchObject([{ user: 'mysql', scratch: ['/var/lib/mysql'] }]);
    expect(await text()).toContain('max_connections = 500');
  });

  it('leaves file and server untouched when it refuses, says what and where, and asks no second time', async () => {
    host.processes.on('/usr/sbin/mariadbd --help', { stderr: `${refusal}\n` });
    const before = await text();
    const calls = host.units.calls.length;
    for (let n = 0; n < 4; n += 1) await pass({ slow_query_log: 'yes' });
    host.grants.add('mariadb.service');
    const { stages } = await pass({ slow_query_log: 'yes' });
    expect(stages).toMatchObject([
      { name: 'mysql', result: 'completed', pending: [] },
      {
        name: 'mysql/settings',
        result: 'failed',
        exit: 'config',
        reason:
          "the server rejects services.mysql.options.settings.slow_query_log: [Warning] option 'slow_query_log': boolean value 'yes' wasn't recognized. Set to OFF.",
      },
    ]);
    expect(await text()).toBe(before);
    expect(host.units.calls).toHaveLength(calls);
    expect(asked()).toHaveLength(1);
  });

  it('takes up what was corrected', async () => {
    host.processes.on('/usr/sbin/mariadbd --help', { stderr: refusal });
    for (let n = 0; n < 3; n += 1) await pass({ slow_query_log: 'yes' });
    for (let n = 0; n < 3; n += 1) await pass({ slow_query_log: false });
    expect(await text()).toContain('slow_query_log = OFF');
    expect(stepIds(await host.plan([stageWith({ slow_query_log: false })]))).toEqual([]);
  });

  it('goes on without the answer of a program that cannot be asked', async () => {
    host.processes.on('/usr/sbin/mariadbd --help', { code: 1, stderr: 'Failed to start transient unit' });
    for (let n = 0; n < 3; n += 1) await pass({ max_connections: 500 });
    expect(await text()).toContain('max_connections = 500');
  });

  it('gets its previous settings back when it does not start with what it had taken', async () => {
    const settings = { innodb_file_format: 'Barracuda' };
    const before = await text();
    for (let n = 0; n < 3; n += 1) await pass(settings);
    expect(await text()).toContain('innodb_file_format = Barracuda');
    host.clock.advance(600_000);
    host.grants.add('mariadb.service');
    host.units.behave('mariadb.service', 'fails');
    await pass(settings);
    host.units.behave('mariadb.service', 'well');
    await pass(settings);
    expect(await text()).toBe(before);
    expect(host.units.of('mariadb.service').active).toBe('active');
    expect((await pass(settings)).stages).toMatchObject([
      { result: 'completed' },
      { name: 'mysql/settings', result: 'failed' },
    ]);
  });
});
