/** Who may make a server writable, and who may change a role (the activation rule in docs/internals/protocol.md). */
import { describe, expect, it } from 'vitest';
import { sources, textOf } from '../../support/architecture/graph.ts';

/** By path below src/, without comments and imports. */
const code = sources().map((file) => ({
  file: file.slice('src/'.length),
  text: textOf(file).replaceAll(/^import [^;]*;|^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, ''),
}));

/** Each file that has the pattern needs its reason here, and each reason its file. */
const onlyIn = (pattern: RegExp, reasons: { readonly [file: string]: string }): void =>
  expect(code.filter(({ text }) => pattern.test(text)).map(({ file }) => file)).toEqual(
    Object.keys(reasons).toSorted(),
  );

const toDoor = 'hands it to withLease';
const reads = 'only reads it';

describe('one step makes a server writable', () => {
  it('only withLease builds it, and gives it its deadline', () => {
    onlyIn(/kind: 'server\.activate'/, { 'guard/door.ts': 'is the door' });
    onlyIn(/\bLeaseDeadline\b/, { 'guard/door.ts': 'makes one', 'model/step.ts': 'declares it' });
  });

  it('only the activation and the changes of a standby call withLease', () => {
    onlyIn(/\bwithLease\(/, {
      'services/common/replication/activation.ts': "carries out the protocol's decision",
      'services/mysql/source/desired-cutover.ts': 'changes the primary of a standby, which has its lease',
    });
  });

  it("nothing else turns MySQL's read_only off", () => {
    // super_read_only binds only privileged accounts, and leaves read_only on when it is turned off.
    onlyIn(
      /(?<!super_|transaction_)read_only\s*=\s*\W?(0|off|false|\$\{)|--read-only=(?!ON)|(skip|disable)-read-only/i,
      {
        'services/mysql/dialect/mariadb.ts': 'defines makeWritable',
        'services/mysql/dialect/mysql.ts': 'defines makeWritable',
      },
    );
    onlyIn(/\bmakeWritable\b(?!:)/, {
      'services/mysql/replication/desired/primary.ts': toDoor,
      'services/mysql/source/desired-cutover.ts': toDoor,
    });
  });

  it("nothing else sets the mark of a standby's primary", () => {
    onlyIn(/\bsetLead\([^)]*(?<!false)\)/, {
      'services/mysql/source/desired-cutover.ts': toDoor,
      'services/mysql/source/dialect.ts': "defines a standby's makeWritable",
    });
    onlyIn(/\bleadValue\b|hostkeel_standby_primary/, {
      'services/mysql/source/observe.ts': reads,
      'services/mysql/source/statements.ts': 'defines setLead',
    });
    onlyIn(/(?<!current_setting\('(\$\{)?)(\bleadSetting\b|hostkeel\.leads)/, {
      'services/postgresql/cluster/places.ts': 'names it',
      'services/postgresql/standby/desired-role.ts': `${toDoor}, and keeps it in the settings of a server that has it`,
    });
  });

  it('nothing else promotes PostgreSQL', () => {
    onlyIn(/pg_promote|promote_trigger_file/, { 'services/postgresql/cluster/desired-primary.ts': toDoor });
    onlyIn(/\bpg_ctl\b|recovery_target_action:/, {
      'backup/pgbackrest/jobs/restore.ts': 'recovers restored data, which is no member yet',
      'backup/pgbackrest/restore.ts': 'ends the recovery of restored data, which is no member yet',
      'backup/pgbackrest/scratch-server.ts': 'runs a temporary copy',
      'services/postgresql/desired-software.ts': 'names it in a message',
      'services/postgresql/desired.ts': 'reloads a server',
      'services/postgresql/observe.ts': 'looks for the program',
      'services/postgresql/umbrella-script.ts': 'reloads a server',
    });
    onlyIn(/standby\.signal|--single\s/, {
      'services/postgresql/backup/archive-script.ts': reads,
      'services/postgresql/backup/check.ts': reads,
      'services/postgresql/cluster/program.ts':
        'creates the file at each start; single-user mode has no clients',
      'services/postgresql/cluster/reports.ts': reads,
      'services/postgresql/cluster/steps.ts': reads,
      'services/postgresql/desired-data.ts': 'sets data up in single-user mode, which has no clients',
      'services/postgresql/desired.ts': 'tells an operator how to make a member a server without a cluster',
    });
  });

  it("a logical move only closes and reopens databases, on a server that is its cluster's primary throughout", () => {
    onlyIn(/ALTER DATABASE.*default_transaction_read_only/, {
      'moving-in/postgresql/closure.ts': 'changes no role',
    });
  });

  it('no agent asks Orchestrator to do it', () => {
    onlyIn(
      /set-writeable|(graceful|force)-master-(takeover|failover)[\w-]*\/|ApplyMySQLPromotion\w+: true/,
      {},
    );
  });
});

describe("only the roles' loop changes a role", () => {
  const inRoleStages = 'is called for stages that are marked movesRoles';

  it('by a fence', () => {
    onlyIn(/\b(fenceWant|disconnectWant|fenceStep)\(|kind: 'server\.close'/, {
      'services/mysql/backup/desired/rewind.ts': inRoleStages,
      'services/mysql/replication/desired/fence.ts': 'builds the step',
      'services/mysql/replication/desired/leaving.ts': inRoleStages,
      'services/mysql/replication/desired/primary.ts': inRoleStages,
      'services/mysql/replication/desired/replica.ts': inRoleStages,
      'services/mysql/replication/desired/role-stage.ts': inRoleStages,
      'services/mysql/replication/desired/waiting.ts': inRoleStages,
      'services/postgresql/cluster/desired-primary.ts': inRoleStages,
      'services/postgresql/cluster/desired.ts': inRoleStages,
      'services/postgresql/cluster/steps.ts': 'builds the step',
    });
  });

  it('by a demotion, or by dropping the mark', () => {
    onlyIn(/\b(setLead|setReadOnly)\(/, {
      'services/mysql/source/desired-cutover.ts': inRoleStages,
      'services/mysql/source/dialect.ts': 'defines the activation and the fence of a standby',
      'services/mysql/source/statements.ts': 'restores super_read_only on a server that is read-only',
    });
  });

  it("by a change of a database's voters", () => {
    onlyIn(/\bvotersWants\(/, {
      'services/common/replication/coordinator.ts': inRoleStages,
      'services/orchestrator/desired-leader.ts': inRoleStages,
    });
  });
});
