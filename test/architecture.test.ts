/** The layers of src. Each title says why its rule exists: change the design before the rule. */
import { beforeAll, describe, expect, it } from 'vitest';
import { circles, type Import, reach, readGraph, sources, textOf } from './support/architecture/graph.ts';

/** A folder imports only from those after it. */
const order = [
  ...[
    'cli',
    'up',
    'fleet',
    'image',
    'upgrade',
    'compare',
    'moving-in',
    'backup',
    'daemon',
    'status',
    'activity',
    'services',
    'engine',
  ],
  ...[
    'operations',
    'guard',
    'providers',
    'cluster',
    'protocol',
    'binlog',
    'tls',
    'config',
    'host',
    'model',
    'lib',
  ],
];

const all = sources();
let graph: readonly Import[] = [];
beforeAll(async () => {
  graph = await readGraph();
}, 60_000);

type Files = readonly string[];

/** Each pattern matches from below src/. One that selects nothing is an error, because its rule could not fail. */
const files = (...patterns: readonly string[]): Files =>
  patterns.flatMap((pattern) => {
    const wanted = new RegExp(`^src/(${pattern})`);
    const found = all.filter((file) => wanted.test(file));
    if (found.length === 0) throw new Error(`no file matches src/${pattern}`);
    return found;
  });

const packages = (pattern: RegExp): Files => {
  const found = graph.map(({ to }) => to).filter((name) => pattern.test(name));
  if (found.length === 0) throw new Error(`nothing imports ${pattern}`);
  return found;
};

const without = (some: Files, others: Files): Files => some.filter((file) => !others.includes(file));
const outside = (...patterns: readonly string[]): Files => without(all, files(...patterns));

const imports = (from: Files, to: Files, among = graph): readonly string[] => {
  const starts = new Set(from);
  const ends = new Set(to);
  return among.filter((i) => starts.has(i.from) && ends.has(i.to)).map((i) => `${i.from} → ${i.to}`);
};

const valueImports = (from: Files, to: Files): readonly string[] =>
  imports(
    from,
    to,
    graph.filter((i) => !i.typeOnly),
  );

/** Comments do not count. */
const containing = (some: Files, pattern: RegExp): Files =>
  some.filter((file) => pattern.test(textOf(file).replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '')));

const openingComment = (file: string): string => /^\/\*[\s\S]*?\*\//.exec(textOf(file))?.[0] ?? '';

const reports = (): Files =>
  files('status/(overview|reports)/', 'backup/report/', 'moving-in/report', 'up/report/');

const pure = (): Files => [
  ...new Set([
    ...all.filter((file) => /\bPure\./.test(openingComment(file))),
    ...reports(),
    ...files('model/', 'cluster/', 'engine/plan/', 'protocol/', 'operations/(?!hooks/inbox/)'),
    ...files('services/.*/desired', 'services/.*/verdict', 'services/common/replication/'),
    ...files('tls/keys', 'up/types', 'lib/style'),
  ]),
];

describe('architecture', () => {
  it('a rule fails when it selects nothing, and finds what it selects', () => {
    expect(() => files('model/', 'nowhere/')).toThrow('no file matches src/nowhere/');
    expect(() => packages(/^left-pad$/)).toThrow('nothing imports');
    expect(valueImports(files('cli/'), files('model/'))).not.toEqual([]);
  });

  it('folders import in one order, so that each is understood from those below it', () => {
    expect(outside('[^/]+$', ...order.map((folder) => `${folder}/`))).toEqual([]);
    const upward = order.flatMap((folder, at) =>
      imports(files(`${folder}/`), files('[^/]+$', ...order.slice(0, at).map((above) => `${above}/`))),
    );
    expect(upward).toEqual([]);
  });

  it("the protocol's parts import in one order, so that its proof can be read from the bottom up", () => {
    const parts = ['role', 'succession', 'arbiter', 'durability', 'lease', 'terms', 'record'].map(
      (part) => `protocol/${part}/`,
    );
    expect(without(files('protocol/'), files(...parts))).toEqual([]);
    expect(parts.flatMap((part, at) => imports(files(part), files(...parts.slice(0, at))))).toEqual([]);
  });

  it('imports make no circle, not even of types', () => {
    expect(circles(graph)).toEqual([]);
    const back = { from: 'src/cli/commands/help.ts', to: 'src/cli/commands/table.ts', typeOnly: true };
    expect(circles([...graph, back])).toEqual([expect.stringContaining(back.from)]);
  });

  it('phases hand over model values and never import each other, so that each can be tested alone', () => {
    const phases = [
      files('engine/facts/'),
      files('engine/plan/(?!describe)'),
      files('engine/apply/'),
      files('engine/checks'),
      [...reports(), ...files('engine/plan/describe')],
    ];
    expect(phases.flatMap((phase) => imports(phase, without(phases.flat(), phase)))).toEqual([]);
  });

  it('model imports only model, because every folder may import it', () => {
    expect(imports(files('model/'), outside('model/'))).toEqual([]);
  });

  it('pure code imports no I/O, so that its decisions can be tested over every history', () => {
    const acting = files(
      'host/',
      'providers/',
      'daemon/',
      'cli/',
      'engine/(apply|facts|cycle|wiring)/',
      'guard/',
    );
    const io = [...packages(/^node:(?!assert|util|path|crypto)/), ...without(acting, pure())];
    expect(valueImports(pure(), io)).toEqual([]);
  });

  it('pure code has no clock, randomness or environment, and is not async: time is a field of the facts', () => {
    const impure =
      /\bDate\.now\b|new Date\(\)|Math\.random|(?<![.\w])process\.\w|\basync (\(|<|function|\w+ =>|#?\w+\()|\bawait\b|performance\./;
    expect(containing(pure(), impure)).toEqual([]);
  });

  it('child processes start in one folder, which handles environment, output and killing', () => {
    expect(imports(outside('host/processes/'), packages(/^node:child_process$/))).toEqual([]);
  });

  it('HTTP is sent by host/http and served by daemon/http, so that every call has a deadline', () => {
    expect(valueImports(outside('host/http/', 'daemon/http/'), packages(/^(node:https?|undici)$/))).toEqual(
      [],
    );
    expect(containing(all, /(?<![.\w])fetch\(/)).toEqual([]);
  });

  it('TCP requests go through host/tcp, so that each has a deadline and a size limit', () => {
    // Copies, SQL and systemd have their own protocols, and Node reads a pipe as a Socket.
    const exempt = [
      'backup/mysql/seed/wire.ts',
      'copy.ts',
      'host/sql/tls.ts',
      'host/units/bus.ts',
      'host/processes/outlets.ts',
    ];
    expect(valueImports(outside('host/tcp/', ...exempt), packages(/^node:(net|tls)$/))).toEqual([]);
  });

  it('AWS clients and mysql2 appear only in their adapters', () => {
    expect(imports(outside('providers/', 'fleet/aws/'), packages(/^@aws-sdk\//))).toEqual([]);
    expect(imports(outside('host/sql/'), packages(/^mysql2/))).toEqual([]);
  });

  it('AWS clients and mysql2 are imported lazily, so that a command loads only what it uses', () => {
    expect(containing(all, /^import (?!type)[^;]*from '(@aws-sdk\/client-[^']+|mysql2[^']*)'/m)).toEqual([]);
  });

  it('only commands read the vitals, so that their library costs the daemon nothing', () => {
    expect(imports(outside('host/vitals/sample.ts'), packages(/^systeminformation/))).toEqual([]);
    expect(imports(outside('cli/', 'host/vitals/'), files('host/vitals/'))).toEqual([]);
  });

  it('the hook loads no library, no node:crypto and no socket, because a recovery waits for it', () => {
    const reached = [...reach(graph, 'src/hook.ts')];
    const slow = packages(/^(@aws-sdk|zod|pino|mysql2|yaml|node:(net|https?|dgram|crypto|child_process))/);
    expect(reached.filter((name) => slow.includes(name))).toEqual([]);
    expect(reached).toContain('src/operations/hooks/events/event.ts');
  });

  it('the fence without an agent loads no configuration and no cloud: the lease has all that it needs', () => {
    const reached = [...reach(graph, 'src/close.ts')];
    const barred = [...packages(/^(@aws-sdk|zod|pino|yaml)/), ...files('config/', 'services/', 'providers/')];
    expect(reached.filter((name) => barred.includes(name))).toEqual([]);
    expect(reached).toContain('src/guard/fence/server.ts');
  });

  it('fleet is reached only through its commands and --group, so that no host loads it', () => {
    const fleet = ['fleet/', 'cli/commands/fleet[/.]'];
    expect(
      imports(
        outside(...fleet, 'cli/(commands/(doctor|iam-policy|sql|table)|remote/carry).ts'),
        files(...fleet),
      ),
    ).toEqual([]);
  });

  it('secrets are opened in one place, and where they sign', () => {
    expect(containing(outside('model/secret.ts'), /\bopenSecret\b/)).toEqual([
      'src/host/reveal.ts',
      'src/tls/keys.ts',
    ]);
  });

  it('engine and daemon know no service by name: a new service is one folder and one line', () => {
    const generic = files('engine/(?!wiring/)', 'daemon/(?!wiring/)', 'guard/');
    expect(
      containing(generic, /\b(mysql|mariadb|orchestrator|zookeeper|bookkeeper|broker|pulsar)\b/i),
    ).toEqual([]);
  });

  it("a service's files are imported only by services, and by folders that are named after it", () => {
    expect(imports(outside('services/', 'moving-in/.*/', 'compare/mysql/'), files('services/.*/'))).toEqual(
      [],
    );
    expect(imports(files('moving-in/(?!mysql/).*/'), files('services/(?!postgresql/).*/'))).toEqual([]);
    expect(imports(files('(moving-in|compare)/mysql/'), files('services/(?!mysql/).*/'))).toEqual([]);
    expect(containing(files('services/[^/]+$'), /^export (type )?(\*|\{[^}]*\}) from/m)).toEqual([]);
  });

  it('commands reach backups through their verbs, and the two implementations do not know each other', () => {
    // `backup open` needs no configuration, and `--to` is parsed before any is read.
    const direct = files('backup/mysql/(jobs/backup-open|binlogs/to).ts');
    const mysql = files('backup/mysql/');
    const pgbackrest = files('backup/pgbackrest/');
    expect(imports(files('cli/'), without([...mysql, ...pgbackrest], direct))).toEqual([]);
    expect([...imports(mysql, pgbackrest), ...imports(pgbackrest, mysql)]).toEqual([]);
    expect(valueImports(files('backup/(runner|store|report)/'), [...mysql, ...pgbackrest])).toEqual([]);
  });

  it('reports and notes are read through their declarations, so that a misspelt field does not compile', () => {
    const rawReport = /\b(status|own|host)\??\.services\??\.?\[|\bpublished(Before)?\??\.?\[/;
    // These hand a service's whole report on.
    const passing = [
      'model/report.ts',
      'operations/drill/world.ts',
      'services/mysql/upgrade/desired.ts',
      'up/lane.ts',
    ];
    expect(containing(outside(...passing), rawReport)).toEqual([]);
    expect(containing(all, /\b(state|before)\.notes\b/)).toEqual([
      'src/daemon/wiring/guard.ts',
      'src/engine/apply/rename.ts',
      'src/model/note.ts',
    ]);
    expect(containing(outside('model/note.ts'), /\bas (Published|NoteWrites)\b/)).toEqual([]);
  });

  it('a delay doubles in one place, and the daemon starts its loops in one', () => {
    expect(containing(all, /\* 2 \*\* (?!\d)/)).toEqual(['src/lib/backoff.ts']);
    expect(containing(files('daemon/', 'guard/'), /\bvoid [\w.?#]*(run|watch\w*)\(/)).toEqual([]);
  });

  it('the failover protocol sends no statement: a driver does, so that another database can use it', () => {
    const protocol = files('protocol/', 'guard/', 'operations/', 'cluster/', 'services/common/replication/');
    // These send the statements that the service hands them.
    expect(
      imports(without(protocol, files('guard/(write-probe|fence/(sql|last-reading))')), files('host/sql/')),
    ).toEqual([]);
    expect(
      containing(
        without(protocol, files('guard/fence/')),
        /\b(SELECT|SHOW|KILL CONNECTION|SET GLOBAL|INSERT)\b|'sql\.run'/,
      ),
    ).toEqual([]);
  });

  it('the protocol asks about Orchestrator through one interface, so that a promotion can be read without its rules', () => {
    const protocol = files('protocol/(?!arbiter/|succession/promotion/)');
    expect(imports(protocol, files('protocol/arbiter/(?!rules)'))).toEqual([]);
    expect(containing(protocol, /\barbiter\??\.(kind|value)\b/)).toEqual([]);
  });

  it('services/common imports no service, so that a new one can use all of it', () => {
    expect(imports(files('services/common/'), files('services/(?!common/)'))).toEqual([]);
  });

  it('decisions get their adapters as ports, so that tests can pass fakes', () => {
    const deciding = [
      ...files(
        'engine/(?!wiring/|cycle/|roles/loop.ts)',
        'services/',
        'protocol/',
        'operations/',
        'guard/(?!guard.ts|fence/(kill|stop).ts|keeper/mandate-line|gate/system)',
        'cluster/',
      ),
      ...reports(),
    ];
    expect(
      valueImports(
        deciding,
        without(files('host/', 'providers/', 'guard/lease-file/tmpfs'), files('.*/port.ts')),
      ),
    ).toEqual([]);
  });

  it("only postgres-owner.ts queries an application's relations, because even a plan runs their owner's code", () => {
    const catalogs = 'relations|moved|slot|catalog|clientsIn|expressions|objectsIn|catalogs|entries|treeOf';
    const byName = new RegExp(
      String.raw`\b(FROM|JOIN|INTO|UPDATE|AS TABLE)\s+(ONLY\s+)?(\$\{(?!(${catalogs})\W)|%[\d$]*[sI])|query_to_xml`,
    );
    // A privilege is revoked FROM a role.
    const allowed = /ownersSql`[^`]*`|REVOKE .*/g;
    const breaking = (some: Files): Files =>
      some.filter((file) => byName.test(textOf(file).replaceAll(allowed, '')));
    expect(
      breaking(files('moving-in/postgresql/', 'backup/pgbackrest/', 'upgrade/check/postgresql/')),
    ).toEqual([]);
    expect(breaking(files('host/sql/postgres-owner'))).toHaveLength(1);
  });

  it('every file opens with its purpose', () => {
    expect(outside('.*/port.ts').filter((file) => !/^(#!.*\n)?\/[/*]/.test(textOf(file)))).toEqual([]);
  });
});
