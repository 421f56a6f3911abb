/** What a server should look like, said by its stages over facts by hand. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { unknown } from '../../../../src/model/reading.ts';
import type { Observed } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { closeStageOf, living, stagesOf, told, undecided } from '../../../support/builders/mysql-stages.ts';

const service = (facts: Facts, observed: Observed, options?: JsonObject) =>
  told(stagesOf(facts, observed, options)[0].wants);

const configOf = (observed: Observed, options: JsonObject = {}): string => {
  const want = stagesOf(by.facts(), observed, options)[0].wants.find(
    (w) => w.kind === 'file' && w.path.endsWith('.cnf'),
  );
  return want?.kind === 'file' ? want.content.join('') : '';
};

const blankHost = by.observed('i-1', { installed: false, datadir: by.emptyDatadir(), server: 'no socket' });
describe('the stage of a server', () => {
  it('writes settings before it installs, so that the package neither makes a database nor starts one', () => {
    expect(service(by.facts(), blankHost)).toEqual([
      'directory /etc/mysql/mariadb.conf.d',
      'directory /etc/systemd/system/mariadb.service.d',
      'file /etc/mysql/mariadb.conf.d/zz-hostkeel.cnf',
      'file /etc/systemd/system/mariadb.service.d/hostkeel.conf',
      'directory /etc/mysql/hostkeel',
      'file /etc/mysql/hostkeel/boot.sql',
      'file /etc/mysql/hostkeel/my.cnf',
      'file /etc/mysql/hostkeel/boot.sh',
      'file /etc/mysql/hostkeel/restart.sh',
      'file /etc/mysql/hostkeel/watch-start.sh',
      'file /etc/systemd/system/mariadb.service.d/00-hostkeel.conf',
      'file /etc/systemd/system/mariadb.service.d/zz-hostkeel.conf',
      'package mariadb-server or MariaDB-server or mariadb1011-server',
      'user mysql',
      'wait until the server is installed',
    ]);
  });

  it('touches nothing where data without a marker lies', () => {
    const strange = by.observed('i-1', { datadir: by.emptyDatadir({ entries: ['mysql'] }) });
    expect(service(by.facts(), strange)).toEqual([
      'refuse: /var/lib/mysql holds data without a marker of this agent (mysql)',
    ]);
  });

  it('is ready when the server answers, and asks neither store nor peers nor secret', () => {
    const alone = by.facts('i-1', {
      roles: unknown('the store is down'),
      secrets: unknown('throttled'),
      peers: [by.silent('i-2')],
    });
    expect(service(alone, by.observed()).at(-1)).toBe('unit mariadb.service');
  });

  it('waits for a server that does not answer yet', () => {
    const [stage] = stagesOf(by.facts(), by.observed('i-1', { server: 'no socket' }));
    expect(stage.wants.at(-1)).toMatchObject({ kind: 'wait', scope: 'local', because: 'no socket' });
  });

  it('keeps a blank server without a role from the network', () => {
    const text = configOf(undecided);
    expect(text).toContain('\nskip_networking = ON\n');
    expect(text).not.toContain('server_id');
  });

  it('gives a server with a role its server_id, and lets it boot read-only', () => {
    const text = configOf(by.observed());
    expect(text).toContain('\nread_only = ON\n');
    expect(text).toContain('\nserver_id = 1\n');
    expect(text).toContain('\nreport_host = 10.0.0.1\n');
    expect(text).toContain('\ninnodb_buffer_pool_size = 2147483648\n');
    expect(text).not.toContain('skip_networking');
  });

  it('lets an operator set what the agent does not manage', () => {
    const text = configOf(by.observed(), {
      settings: { innodb_buffer_pool_size: '1G', 'slow-query-log': true },
    });
    expect(text).toContain('\ninnodb_buffer_pool_size = 1G\n');
    expect(text).toContain('\nslow_query_log = ON\n');
  });

  it('restarts at once while nobody uses the server, and in turn afterwards', () => {
    const unitOf = (observed: Observed) =>
      stagesOf(by.facts(), observed)[0].wants.find((w) => w.kind === 'unit');
    expect(unitOf(undecided)).toMatchObject({ restart: 'free', enabled: false, running: true });
    expect(unitOf(by.observed())).toMatchObject({ restart: 'governed' });
  });

  it('has a separate stage for fencing, when the server is writable and must not be', () => {
    const open = by.observed('i-2', { server: by.server('i-2', { readOnly: false, blank: false }) });
    const stage = closeStageOf(living('i-2'), open);
    expect(told(stage?.wants ?? [])).toEqual(['mysql/close/server.close/close']);
    expect(stage?.wants[0]).toMatchObject({ step: { because: 'epoch 1 is held by i-1' } });
  });
});
