/** Described services through whole cycles of the engine. */
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { DescribedHost } from './host.ts';

const service = (name: string, options: string, more = ''): string =>
  `  ${name}: { profile: service, ${more} options: { ${options} } }\n`;

const completed = expect.stringMatching(/^completed/);

describe('a service', () => {
  const cache = service(
    'cache',
    `packages: [[valkey, redis]], user: nobody, command: redis, directories: ['\${service.data}/a'],
    files: { a.conf: 'pass \${secret.cache} \${service.data}', sub/b: plain, /etc/c: { content: '\${secret.cache}', group: adm } }`,
  );

  it('gets its package, its folders and its files, of which none shows a secret to others', async () => {
    const host = new DescribedHost(cache);
    host.keys = { cache: 'Pa55' };
    host.packages.known.add('redis');
    host.files.put('/etc/passwd', 'nobody:x:9:65534::/:/bin/false\n').put('/etc/group', 'nogroup:x:65534:\n');
    expect(await host.settle()).toEqual({ cache: completed, done: 'start cache' });
    expect(Object.fromEntries(host.files.tree)).toMatchObject({
      '/etc/hostkeel-cache/a.conf': {
        content: 'pass Pa55 /var/lib/hostkeel-cache',
        mode: 0o600,
        owner: 'nobody',
      },
      '/etc/hostkeel-cache/sub': { mode: 0o755 },
      '/etc/hostkeel-cache/sub/b': { mode: 0o644, owner: 'root' },
      '/etc/c': { mode: 0o640, group: 'adm' },
      '/var/lib/hostkeel-cache/a': { mode: 0o750, owner: 'nobody', group: 'nogroup' },
    });
    expect([...host.packages.present.keys(), ...host.users.present]).toEqual(['redis', 'nobody']);
    expect(JSON.stringify([host.state, host.events])).not.toContain('Pa55');
  });

  it('may write only to its data with sandbox: true', async () => {
    const host = new DescribedHost(service('web', 'command: a, user: nobody, sandbox: true'));
    await host.settle();
    expect(host.files.tree.get('/etc/systemd/system/hostkeel-web.service')).toMatchObject({
      content: expect.stringMatching(/ProtectSystem=strict\n.*ReadWritePaths="\/var\/lib\/hostkeel-web"\n/s),
    });
  });

  it('runs no task below another root, where it would act on the real host', async () => {
    const host = new DescribedHost(service('seed', 'tasks: [{ name: fill, command: fill }]'));
    host.online = false;
    expect(await host.settle()).toEqual({ seed: expect.stringContaining('outside --root'), done: '' });
  });

  it('needs no package and no user under agent up without root, and refuses a unit there', async () => {
    const host = new DescribedHost(cache + service('other', 'unit: cron'));
    host.keys = { cache: 'Pa55' };
    host.foreground = { directory: '/app', home: '/app/.h', account: { user: 'ada', group: 'staff' } };
    expect(await host.settle()).toMatchObject({
      cache: completed,
      other: expect.stringContaining('runs without systemd'),
    });
    expect(host.files.tree.get('/app/.h/settings/cache/a.conf')).toMatchObject({
      content: 'pass Pa55 /app/.h/data/cache',
      owner: 'ada',
    });
    expect([...host.packages.calls, ...host.users.calls]).toEqual([]);
  });

  it("restarts a package's unit when its files or its environment change", async () => {
    const text = (file: string, value: string) =>
      service('web', `unit: nginx, files: { /etc/nginx.conf: ${file} }, environment: { A: ${value} }`);
    const host = new DescribedHost(text('a', 'a'));
    host.units.put('nginx.service');
    expect((await host.settle())['done']).toBe('enable nginx, start nginx');
    for (const [services, done] of [
      [text('a', 'a'), ''],
      [text('b', 'a'), 'restart nginx'],
      [text('b', 'b'), 'restart nginx'],
    ] as const) {
      host.services = services;
      expect(await host.settle()).toEqual({ web: completed, done });
    }
  });

  it('stops its program when it has no command any more', async () => {
    const host = new DescribedHost(service('web', 'command: a'));
    await host.settle();
    host.services = service('web', '');
    expect(await host.settle()).toEqual({ web: completed, done: 'stop web' });
  });

  it('waits for a secret indefinitely, and a changed key restarts only its users, once', async () => {
    const host = new DescribedHost(
      service('db', '') +
        service('web', 'command: a', 'depends_on: [db],') +
        service(
          'cache',
          "command: a, environment: { P: '${secret.cache}' }, vars: { unused: '${secret.no}' }",
        ) +
        service('plain', 'command: a'),
    );
    host.offer = (secrets) =>
      secrets?.credentials['db'] && { URL: ['u:', secrets.credentials['db'].password] };
    host.keys = undefined;
    expect(await host.settle()).toMatchObject({
      cache: expect.stringMatching(/^waiting.*key "cache".*no such file/),
      done: 'start plain',
    });
    host.keys = { cache: 'one' };
    host.clock.advance(3_600_000);
    expect(await host.settle()).toMatchObject({
      web: expect.stringMatching(/^waiting.*the key of db/),
      done: 'start cache',
    });
    host.keys = { cache: 'one', db: 'two' };
    expect((await host.settle())['done']).toBe('start web');
    host.keys = { cache: 'one', db: 'three', more: 'x' };
    expect((await host.settle())['done']).toBe('restart web');
    expect(host.textOf('/etc/default/hostkeel-web')).toContain('URL="u:three"');
  });
});

describe('readiness', () => {
  const checked = (text: string, stage = 'timeout: 30s') =>
    service(
      'api',
      `command: a, files: { a: ${text} }, checks: [{ command: [probe] }]`,
      `stage: { ${stage} },`,
    ) + service('web', 'command: a', 'depends_on: [api],');

  it('holds dependents until the checks pass after the start, and fails at the time-out', async () => {
    const host = new DescribedHost(checked('good'));
    host.succeeds = () => false;
    expect(await host.settle()).toMatchObject({
      api: expect.stringMatching(/^waiting.*no luck/),
      done: 'start api',
    });
    host.clock.advance(31_000);
    expect(await host.settle()).toMatchObject({
      api: expect.stringMatching(/^failed: not ready within 30s/),
      done: '',
    });
    host.succeeds = () => true;
    expect(await host.settle()).toEqual({ api: completed, web: completed, done: 'start web' });
  });

  it('does not count a check that the previous process passed', async () => {
    const host = new DescribedHost(checked('good'));
    await host.settle();
    host.services = checked('other');
    expect((await host.cycle()).stages[0]).toMatchObject({ name: 'api', result: 'waiting' });
  });

  it('of an optional service does not fail the host', async () => {
    const host = new DescribedHost(
      service('a', 'checks: [{ command: [x] }]', 'stage: { timeout: 1s, required: false },'),
    );
    host.succeeds = () => false;
    await host.settle();
    host.clock.advance(2_000);
    expect((await host.cycle()).stages).toMatchObject([{ result: 'failed', required: false }]);
  });

  it('puts the previous files back, and does not try the bad ones again', async () => {
    const host = new DescribedHost(checked('good'));
    const file = () => host.textOf('/etc/hostkeel-api/a');
    host.succeeds = () => file() !== 'bad';
    await host.settle();
    host.services = checked('bad');
    expect((await host.settle())['done']).toBe('restart api');
    host.clock.advance(31_000);
    expect([(await host.settle())['done'], file()]).toEqual(['restart api', 'good']);
    host.clock.advance(3_600_000);
    expect(await host.settle()).toMatchObject({
      api: completed,
      'api/settings': expect.stringContaining('keeps the previous'),
      done: '',
    });
    host.services = checked('better');
    expect(await host.settle()).toEqual({ api: completed, web: completed, done: 'restart api' });
  });

  it('of what it waits for holds a start, and not a service that runs', async () => {
    const host = new DescribedHost(service('web', 'command: a, wait_for: [{ command: [queue] }]'));
    host.succeeds = () => false;
    expect(await host.settle()).toEqual({ web: expect.stringMatching(/^waiting.*wait_for/), done: '' });
    host.succeeds = () => true;
    expect((await host.settle())['done']).toBe('start web');
    host.succeeds = () => false;
    expect(await host.settle()).toEqual({ web: completed, done: '' });
  });
});

describe('tasks', () => {
  const names = (host: DescribedHost) => host.ran.splice(0).map(({ argv }) => argv.join(' '));

  it('run once for each content, and not for a new password', async () => {
    const text = (word: string) =>
      service(
        'job',
        `tasks: [{ name: a, command: a ${word}, environment: { P: '\${secret.k}' } }, { name: b, command: b, inputs: [/in] }]`,
      );
    const host = new DescribedHost(text('1'));
    host.keys = { k: 'one' };
    host.files.put('/in', 'one');
    expect([await host.settle(), names(host)]).toEqual([{ job: completed, done: '' }, ['a 1', 'b']]);
    host.keys = { k: 'two' };
    host.files.put('/in', 'two');
    await host.settle();
    expect(names(host)).toEqual(['b']);
    host.services = text('2');
    await host.settle();
    expect(names(host)).toEqual(['a 2']);
  });

  it('that fail stop the later ones, their service and its dependents, and only these', async () => {
    const host = new DescribedHost(
      service(
        'api',
        'command: x, tasks: [{ name: a, command: a }, { name: b, command: b c }, { name: d, command: d }]',
      ) +
        service('web', 'command: x', 'depends_on: [api],') +
        service('other', 'command: x'),
    );
    host.succeeds = ([program]) => program !== 'b';
    expect(await host.settle()).toMatchObject({
      api: expect.stringMatching(/^failed.*: b c: exit code 1: no luck/),
      done: 'start other',
    });
    host.succeeds = () => true;
    host.clock.advance(60_000);
    expect([(await host.settle())['done'], names(host)]).toEqual([
      'start api, start web',
      ['a', 'b c', 'b c', 'd'],
    ]);
  });

  it('that fail show no secret, and start no previous version of the service', async () => {
    const text = (more: string) => service('web', `command: x, environment: { P: '\${secret.k}' }, ${more}`);
    const host = new DescribedHost(text(''));
    host.keys = { k: 'luck' };
    await host.settle();
    host.units.put('hostkeel-web.service', { active: 'inactive' });
    host.services = text('files: { a: new }, tasks: [{ name: a, command: a }]');
    host.succeeds = () => false;
    await host.settle();
    expect(await host.settle()).toEqual({
      web: expect.stringContaining('exit code 1: no [secret]'),
      done: '',
    });
    expect(host.textOf('/etc/hostkeel-web/a')).toBe('new');
  });

  const withSql = () => {
    const host = new DescribedHost(
      service('db', '') + service('job', 'tasks: [{ name: a, sql: /sql }]', 'depends_on: [db],'),
    );
    host.keys = { db: 'Pa55' };
    host.offer = (secrets) =>
      secrets?.credentials['db'] && {
        DATABASE_URL: ['postgresql://u:', secrets.credentials['db'].password, '@h/d'],
      };
    host.files.put('/sql/1.up.sql', 'a').put('/sql/1.down.sql', 'b').put('/sql/README', 'c');
    return host;
  };

  it('of SQL keep the password out of argv, and run again for a database that was recreated', async () => {
    const host = withSql();
    host.published = { dataId: 'first' };
    await host.settle();
    const [{ argv = [], environment = {}, input = [] } = {}] = host.ran.splice(0);
    expect([...argv, reveal(environment['HOSTKEEL_DATABASE'] ?? [])].join()).not.toContain('Pa55');
    expect(reveal(input).match(/'\/sql\/.*/g)).toEqual(["'/sql/1.up.sql'", "'/sql/1.up.sql'"]);
    host.keys = { db: 'other' };
    for (const [dataId, runs] of [
      ['first', 0],
      [null, 0],
      ['second', 1],
    ] as const) {
      host.published = { dataId };
      await host.settle();
      expect(names(host)).toHaveLength(runs);
    }
  });

  it('of SQL leave it to the database whether a subfolder is ignored', async () => {
    const host = withSql();
    host.files.put('/sql/more/2.sql', 'a');
    await host.settle();
    const script = reveal(host.ran[0]?.input ?? []);
    expect(script).toContain('more is a subfolder with SQL');
    expect(script).not.toContain("'/sql/more/2.sql'");
    expect((await host.check('job'))?.flatMap(({ warning }) => warning?.because ?? [])).toEqual([
      expect.stringContaining('the task a runs only the .sql files directly in its folder'),
    ]);
  });
});
