/** The layers of the house. A failing rule says why it exists; change the design before the rule. */
import { beforeAll, describe, expect, it } from 'vitest';
import { circles, type Import, reach, readGraph, sources, textOf } from './support/architecture/graph.ts';

let graph: readonly Import[] = [];
beforeAll(async () => {
  graph = await readGraph();
}, 60_000);

const isPure = (f: string): boolean =>
  /^src\/(model|plan|report|membership)\//.test(f) ||
  /^src\/services\/[^/]+\/(desired[^/]*\.ts|desired\/|verdict)/.test(f) ||
  f.startsWith('src/services/common/replication/') ||
  /^src\/failover\/(?!(inbox|effects)\/)/.test(f);

const phaseNames = ['facts', 'plan', 'apply', 'observe', 'report'];
const phaseOf = (f: string): string | undefined => phaseNames.find((p) => f.startsWith(`src/${p}/`));
const show = (imports: readonly Import[]): string[] => imports.map((i) => `${i.from} → ${i.to}`);
const importsOf = (packageName: RegExp): readonly Import[] => graph.filter((i) => packageName.test(i.to));
/** Comments may speak of what code may not do. */
const codeOf = (f: string): string => textOf(f).replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '');

describe('architecture', () => {
  it('phases hand over model values and never import each other, so that each can be tested and changed alone', () => {
    const crossing = graph.filter((i) => {
      const from = phaseOf(i.from);
      const to = phaseOf(i.to);
      return from !== undefined && to !== undefined && from !== to;
    });
    expect(show(crossing)).toEqual([]);
  });

  it('imports make no circle, not even of types: a file is understood from those below it', () => {
    expect(circles(graph)).toEqual([]);
    const back = { from: 'src/commands/help.ts', to: 'src/commands/table.ts', typeOnly: true };
    expect(circles([...graph, back])).toEqual([expect.stringContaining('src/commands/help.ts')]);
  });

  it('pure code imports no I/O, because a decision that asks the world cannot be tested over every history', () => {
    const impure = graph.filter(
      (i) =>
        isPure(i.from) &&
        !i.typeOnly &&
        (/^node:(?!(assert|util|path|crypto))/.test(i.to) ||
          /^src\/(host|providers|daemon|commands|apply|facts)\//.test(i.to)),
    );
    expect(show(impure)).toEqual([]);
  });

  it('pure code asks no clock, no randomness, no environment and is not async: time is a field of the facts', () => {
    const asking = sources()
      .filter(isPure)
      .filter((f) =>
        /\bDate\.now\b|new Date\(\)|Math\.random|process\.|\basync (\(|<|function|\w+ =>|#?\w+\()|\bawait\b|performance\./.test(
          codeOf(f),
        ),
      );
    expect(asking).toEqual([]);
  });

  it('data streams in processes of its own: the daemon proves a lease each second, and its loop may not be busy with bytes', () => {
    const streaming = graph.filter(
      (i) =>
        !i.typeOnly &&
        i.to.startsWith('src/data/') &&
        /^src\/(daemon|facts|plan|apply|observe|report|services|failover|membership|model)\//.test(i.from),
    );
    expect(show(streaming)).toEqual([]);
  });

  it('lib is a leaf: a helper that needs the house belongs into the house', () => {
    expect(show(graph.filter((i) => i.from.startsWith('src/lib/') && /^src\/(?!lib\/)/.test(i.to)))).toEqual(
      [],
    );
  });

  it('model imports only model: it is what everyone else may know', () => {
    expect(
      show(graph.filter((i) => i.from.startsWith('src/model/') && /^src\/(?!model\/)/.test(i.to))),
    ).toEqual([]);
  });

  it('child processes are started in one folder, where environment, output and killing are dealt with once', () => {
    const elsewhere = importsOf(/^node:child_process$/).filter(
      (i) => !i.from.startsWith('src/host/processes/'),
    );
    expect(show(elsewhere)).toEqual([]);
  });

  it('HTTP is asked in host/http and answered in daemon/http, so that no call lacks a deadline', () => {
    const elsewhere = importsOf(/^(node:https?|undici)$/).filter(
      (i) => !i.typeOnly && !/^src\/(host|daemon)\/http\//.test(i.from),
    );
    const fetching = sources().filter((f) => /(?<![.\w])fetch\(/.test(codeOf(f)));
    expect([...show(elsewhere), ...fetching]).toEqual([]);
  });

  it('a TCP service is asked in host/line, so that no question lacks a deadline and a bound; copies and systemd have a wire of their own, and Node reads a pipe as a Socket', () => {
    const elsewhere = importsOf(/^node:(net|tls)$/).filter(
      (i) =>
        !i.typeOnly &&
        !/^src\/(host\/line\/|host\/(processes\/outlets|units\/bus)\.ts|data\/wire\.ts|copy\.ts)/.test(
          i.from,
        ),
    );
    expect(show(elsewhere)).toEqual([]);
  });

  it('AWS clients appear only in providers, and mysql2 only in host/sql', () => {
    const elsewhere = [
      ...importsOf(/^@aws-sdk\//).filter((i) => !i.from.startsWith('src/providers/')),
      ...importsOf(/^mysql2/).filter((i) => !i.from.startsWith('src/host/sql/')),
    ];
    expect(show(elsewhere)).toEqual([]);
  });

  it('AWS clients and mysql2 are imported lazily: what a reading does not need is not loaded', () => {
    const eager = sources().filter((f) =>
      /^import (?!type)[^;]*from '(@aws-sdk\/client-[^']+|mysql2[^']*)'/m.test(textOf(f)),
    );
    expect(eager).toEqual([]);
  });

  it('the hook reaches neither the AWS SDK nor zod, pino, mysql2, node:crypto or a socket: a recovery waits for it', () => {
    const reached = [...reach(graph, 'src/hook.ts')].filter((f) =>
      /^(@aws-sdk|zod|pino|mysql2|yaml|node:(net|https?|dgram|crypto|child_process))/.test(f),
    );
    expect(reached).toEqual([]);
    expect(reach(graph, 'src/hook.ts').has('src/failover/recovery/event.ts')).toBe(true);
  });

  it('closing without an agent reaches no configuration and no cloud: the lease says all that it takes', () => {
    const reached = [...reach(graph, 'src/close.ts')].filter((f) =>
      /^(@aws-sdk|zod|pino|yaml|src\/(config|services|providers)\/)/.test(f),
    );
    expect(reached).toEqual([]);
    expect(reach(graph, 'src/close.ts').has('src/failover/effects/ladder.ts')).toBe(true);
  });

  it("the operator's side is reached only through its commands: no host loads it", () => {
    const isFleet = (f: string): boolean => /^src\/(fleet|providers\/fleet|commands\/fleet)[/.]/.test(f);
    const entering = graph.filter((i) => isFleet(i.to) && !isFleet(i.from)).map((i) => i.from);
    expect(new Set(entering)).toEqual(
      new Set(['doctor', 'iam-policy', 'table'].map((name) => `src/commands/${name}.ts`)),
    );
  });

  it('secrets are opened in one place, and where they sign', () => {
    const opening = sources().filter((f) => /\bopenSecret\b/.test(codeOf(f)) && f !== 'src/model/secret.ts');
    expect(opening).toEqual(['src/host/reveal.ts', 'src/model/keys.ts']);
  });

  it('the engine knows no service by name: a new service is one folder and one line', () => {
    const named = sources()
      .filter((f) => /^src\/(plan|apply|observe|facts|daemon)\//.test(f))
      .filter((f) => /\b(mysql|mariadb|orchestrator|zookeeper|bookkeeper|broker|pulsar)\b/i.test(codeOf(f)));
    expect(named).toEqual([]);
    const knowing = graph.filter(
      (i) =>
        /^src\/services\/(?!(index|lazy|bind|profile)\.ts)/.test(i.to) && !i.from.startsWith('src/services/'),
    );
    expect(show(knowing)).toEqual([]);
  });

  it('the protocol sends no statement and knows no service: a driver fences and replicates, so that another database can', () => {
    const isProtocol = (f: string): boolean => /^src\/(failover|services\/common\/replication)\//.test(f);
    const knowing = graph.filter(
      (i) => isProtocol(i.from) && /^src\/(host\/sql\/|services\/(?!common\/|profile\.ts))/.test(i.to),
    );
    const stating = sources()
      .filter(isProtocol)
      .filter((f) => /\b(SELECT|SHOW|KILL CONNECTION|SET GLOBAL|INSERT)\b|'sql\.run'/.test(codeOf(f)));
    expect([...show(knowing), ...stating]).toEqual([]);
  });

  it('what services have in common knows none of them, so that a new one can use all of it', () => {
    const knowing = graph.filter(
      (i) =>
        i.from.startsWith('src/services/common/') && /^src\/services\/(?!common\/|profile\.ts)/.test(i.to),
    );
    expect(show(knowing)).toEqual([]);
  });

  it('real adapters are built only in the composition root', () => {
    const adapters = graph.filter(
      (i) =>
        !i.typeOnly &&
        /^src\/(apply|plan|facts|observe|services|report|failover|membership)\//.test(i.from) &&
        /^src\/(host|providers)\//.test(i.to) &&
        !/\/port\.ts$/.test(i.to),
    );
    expect(show(adapters)).toEqual([]);
  });

  it('every file opens with a purpose line and stays small', () => {
    const long = sources().filter((f) => textOf(f).split('\n').length > 401);
    const silent = sources().filter((f) => !/^(#!.*\n)?\/(\/|\*)/.test(textOf(f)) && !f.endsWith('port.ts'));
    expect({ long, silent }).toEqual({ long: [], silent: [] });
  });
});
