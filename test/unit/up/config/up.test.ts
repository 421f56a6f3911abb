import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OperatorError } from '../../../../src/model/errors.ts';
import { profiles } from '../../../../src/services/index.ts';
import { loadUp, type UpLoadRequest } from '../../../../src/up/config/load.ts';
import { upHome } from '../../../../src/up/config/places.ts';
import { leftOut } from '../../../../src/up/config/select.ts';
import '../../../support/seed.ts';

const foreground = { directory: '/project', home: '/project/.hostkeel' };

const loadText = (file: string, text: string, wish: Partial<UpLoadRequest> = {}) =>
  loadUp({ file, foreground, settings: [], ...wish }, profiles, {
    read: async () => text,
    list: async () => [],
  });
const loadJson = (value: unknown, wish?: Partial<UpLoadRequest>) =>
  loadText('/project/old.json', JSON.stringify(value, null, 1), wish);
const loadYaml = (text: string, wish?: Partial<UpLoadRequest>) =>
  loadText('/project/hostkeel.yaml', text, wish);

const web = 'services:\n  web: { profile: service, options: { command: app } }\n';

describe('a JSON process file', () => {
  it('has its defaults', async () => {
    const { loaded, broker } = await loadJson({ processes: { one: { command: 'run-one' } } });
    expect(broker).toEqual({ address: 'localhost:1883', host: 'localhost', port: 1883 });
    expect(loaded.config.services['one']).toMatchObject({
      dependsOn: [],
      options: {
        command: ['run-one'],
        args: [],
        restart: { policy: 'always', backoff: '500ms', max_backoff: '10000ms' },
      },
    });
  });

  it('translates every key, and passes the broker to commonplace programs', async () => {
    const restart = { policy: 'on_failure', backoff_ms: 0, max_backoff_ms: 40_000 };
    const processes = {
      Front_End: { command: 'bin/commonplace-front', args: ['-v'], depends_on: ['front-end'], restart },
      'front-end': { command: 'other' },
    };
    const { loaded, label } = await loadJson({ mqtt_broker: 'a:1', processes }, { broker: '[::1]:2' });
    const { services } = loaded.config;
    expect(Object.keys(services).map(label)).toEqual(['Front_End', 'front-end']);
    expect(Object.values(services)).toMatchObject([
      {
        dependsOn: ['front-end-2'],
        options: {
          args: ['-v', '--mqtt-broker', '[::1]:2'],
          restart: { policy: 'on_failure', backoff: '1ms', max_backoff: '40000ms' },
        },
      },
      { options: { args: [] } },
    ]);
  });

  it.each([
    [
      { a: { command: 'x', depends_on: ['B'] }, B: { command: 'x', depends_on: ['a'] } },
      /:5:\d+: .*a → B → a/,
    ],
    [{ My_App: { command: 'x', depends_on: ['gone'] } }, /:6:\d+: .*My_App depends on "gone"/],
    [{ a: { command: 'x', restart: { policy: 'sometimes' } } }, /:6:\d+: processes.a.restart.policy/],
    [{ a: {} }, /:3:\d+: processes.a.*command/],
    [{}, /nothing to run/],
  ])('is refused at the line: %j', (processes, message) =>
    expect(loadJson({ processes })).rejects.toThrow(message),
  );

  it('is refused as JSON when it is broken', () =>
    expect(loadText('/old.json', '{"processes": {,}}')).rejects.toThrow(/not valid JSON.*column 16/));

  it('may have other keys, which are warned of', async () => {
    const { warnings } = await loadJson({ colour: 1, processes: { a: { command: 'x', arg: [] } } });
    expect(warnings.map(({ subject }) => subject)).toEqual(['colour', 'processes.a.arg']);
  });

  it('keeps every name and every argument as it is', () => {
    const text = fc.string({
      unit: fc.constantFrom('$', '{', '}', '${', 'secret.a', ' ', '"', '\\', '\n', 'é', '1'),
    });
    const names = fc.uniqueArray(fc.stringMatching(/^[A-Za-z][\w .-]{0,40}$/), {
      minLength: 1,
      maxLength: 4,
    });
    return fc.assert(
      fc.property(names, fc.array(text), async (all, args) => {
        const processes = Object.fromEntries(all.map((name) => [name, { command: 'x', args }]));
        const { loaded, label } = await loadJson({ processes });
        expect(Object.keys(loaded.config.services).map(label)).toEqual(all);
        for (const { options } of Object.values(loaded.config.services))
          expect(options['args']).toEqual(args);
      }),
      { numRuns: 60 },
    );
  });

  it('is read or refused with a message, whatever it holds', () => {
    const keys = fc.constantFrom('command', 'args', 'depends_on', 'restart');
    const processes = fc.oneof(
      fc.jsonValue(),
      fc.dictionary(fc.string(), fc.dictionary(keys, fc.jsonValue())),
    );
    return fc.assert(
      fc.property(processes, async (value) => {
        await loadJson({ processes: value }).catch((error) => expect(error).toBeInstanceOf(OperatorError));
      }),
      { numRuns: 60 },
    );
  });
});

describe('the configuration of agent up', () => {
  it('takes --set as JSON or as text', async () => {
    const set = ['args=["a b", "c"]', 'vars.version=1.10', 'vars.port=81', 'files."a.conf"=x=1 # y'];
    const { loaded } = await loadYaml(web, { settings: set.map((one) => `services.web.options.${one}`) });
    expect(loaded.raw).toMatchObject({
      services: {
        web: {
          options: {
            command: 'app',
            args: ['a b', 'c'],
            vars: { version: '1.10', port: 81 },
            files: { 'a.conf': 'x=1 # y' },
          },
        },
      },
    });
  });

  it.each([
    ['port', /--set port: expected KEY=VALUE/],
    ['a.__proto__.b=1', /expected KEY=VALUE/],
    ['services.web.options.comand=x', /--set services.web.options.comand:.*command/],
  ])('blames --set %s', (setting, message) =>
    expect(loadYaml(web, { settings: [setting] })).rejects.toThrow(message),
  );

  it('refuses a profile that needs a cluster', () =>
    expect(loadYaml(`${web}  db: { profile: mysql }\n`)).rejects.toThrow(/:3:18: .*mysql needs a cluster/));

  it('finds a relative file of secrets beside the file, and needs no cluster', async () => {
    const sections =
      'secrets: { provider: file, credentials: s.json }\ncluster: { name: a, provider: aws-asg }\n';
    expect((await loadYaml(sections + web)).loaded.config).toMatchObject({
      foreground,
      cluster: { provider: 'alone' },
      secrets: { credentials: '/project/s.json' },
    });
  });

  it('has its home beside the file, unless another is named', () => {
    expect(upHome({ home: undefined, config: '/a/b.yaml' }, {})).toBe('/a/.hostkeel');
    expect(upHome({ home: undefined, config: '/a/b.yaml' }, { HOSTKEEL_HOME: '/c' })).toBe('/c');
    expect(upHome({ home: '/d', config: undefined }, { HOSTKEEL_HOME: '/c' })).toBe('/d');
  });
});

describe('--disable and --only', async () => {
  const one = (...depends_on: string[]) => ({ command: 'x', depends_on });
  const { loaded, label } = await loadJson({
    processes: { Web: one('Api'), Api: one('Db'), Db: one(), Cron: one() },
  });
  const left = (only: string[], disable: string[]) =>
    [...leftOut(loaded.config.services, { only, disable }, label).keys()].map(label).sort();

  it('leave out the dependents of a disabled service, and the dependencies of the only one', () => {
    expect(left([], ['Db'])).toEqual(['Api', 'Db', 'Web']);
    expect(left(['Api'], [])).toEqual(['Cron', 'Db', 'Web']);
  });

  it('refuse an unknown name, and a choice that leaves nothing', () => {
    expect(() => left([], ['Crom'])).toThrow(/no such service.*Cron/);
    expect(() => left(['Web'], ['Db'])).toThrow(/nothing is left to run/);
  });
});
