/** The table of all commands, in the order of the help. A command's module loads only when it is used. */
import type { CommandEntry } from '../command.ts';

const under = (heading: string, entries: readonly CommandEntry[]): readonly CommandEntry[] =>
  entries.map((entry) => ({ ...entry, heading }));

export const table: readonly CommandEntry[] = [
  ...under('See how things are', [
    {
      name: 'status',
      summary: 'show the health of the cluster or host, with remedies',
      portable: { option: 'home' },
      load: () => import('./status.ts'),
    },
    {
      name: 'check',
      summary: 'run the health checks now',
      portable: { option: 'home' },
      load: () => import('./check.ts'),
    },
    {
      name: 'events',
      summary: "list the cluster's recent changes, and who asked for them",
      load: () => import('./events.ts'),
    },
    {
      name: 'logs',
      summary: 'print or follow the log of the agent and its services',
      portable: { option: 'home' },
      load: () => import('./logs.ts'),
    },
    {
      name: 'sessions',
      summary: "show the database's sessions and who blocks whom, or end one",
      portable: { option: 'home' },
      load: () => import('./sessions.ts'),
    },
    {
      name: 'queries',
      summary: 'show the statements that cost the database most',
      portable: { option: 'home' },
      load: () => import('./queries.ts'),
    },
    {
      name: 'top',
      summary: "watch the database's load, sessions and statements",
      portable: { option: 'home' },
      load: () => import('./top.ts'),
    },
    {
      name: 'failovers',
      summary: 'show the timeline of each failover and switchover',
      load: () => import('./failovers.ts'),
    },
    {
      name: 'stages',
      summary: 'show the stages of this host with state, reason and duration',
      portable: { option: 'home' },
      load: () => import('./stages.ts'),
    },
    {
      name: 'explain',
      summary: 'show why each stage is in its current state',
      load: () => import('./explain.ts'),
    },
    { name: 'peers', summary: 'list the agents of the other members', load: () => import('./peers.ts') },
    {
      name: 'notify',
      summary: 'list the alerts, or send a test notification',
      load: () => import('./notify.ts'),
    },
    {
      name: 'doctor',
      summary: "test this host's permissions and prerequisites, with remedies",
      portable: { option: 'fleet' },
      load: () => import('./doctor.ts'),
    },
    {
      name: 'report',
      summary: 'write an archive for a bug report, without secrets or rows',
      load: () => import('./report.ts'),
    },
  ]),
  ...under('Operate a database cluster', [
    {
      name: 'switchover',
      summary: 'make another host the primary, as a planned change',
      load: () => import('./switchover.ts'),
    },
    { name: 'drill', summary: 'rehearse a failover, simulated or live', load: () => import('./drill.ts') },
    {
      name: 'upgrade',
      summary: 'give the database servers a new version, one host at a time',
      load: () => import('./upgrade.ts'),
    },
    {
      name: 'cutover',
      summary: 'finish a move from an outside source, or go back to it',
      load: () => import('./cutover.ts'),
    },
    {
      name: 'compare',
      summary: "prove that the replicas have the primary's data",
      load: () => import('./compare.ts'),
    },
    {
      name: 'rebuild',
      summary: "replace this replica's data with a fresh copy",
      load: () => import('./rebuild.ts'),
    },
    {
      name: 'promote',
      summary: 'last resort: make this host the primary when the old one is gone',
      load: () => import('./promote.ts'),
    },
    {
      name: 'orchestrator',
      summary: 'acknowledge a recovery, enable recoveries, or end a downtime',
      load: () => import('./orchestrator.ts'),
    },
    {
      name: 'sql',
      summary: "open the database's own client, on a host or through a tunnel",
      portable: { option: 'home' },
      load: () => import('./sql.ts'),
    },
  ]),
  ...under('Back up and restore', [
    { name: 'backup', summary: 'take, list and verify backups', load: () => import('./backup.ts') },
    {
      name: 'restore',
      summary: 'restore a backup into a directory, or one table into the cluster',
      load: () => import('./restore.ts'),
    },
    {
      name: 'rewind',
      summary: 'take the whole cluster back to a point in time',
      load: () => import('./rewind.ts'),
    },
  ]),
  ...under('Operate Pulsar', [
    { name: 'token', summary: "issue an application's token for Pulsar", load: () => import('./token.ts') },
    {
      name: 'drain',
      summary: "move this host's Pulsar data to other hosts before it is removed",
      load: () => import('./drain.ts'),
    },
    {
      name: 'ledgers',
      summary: "list Pulsar's lost ledgers, bring a kept volume back, or give them up",
      load: () => import('./ledgers.ts'),
    },
  ]),
  ...under('Configure and maintain hosts', [
    {
      name: 'config',
      summary: 'validate, show, apply or roll back the configuration',
      portable: true,
      load: () => import('./config.ts'),
    },
    {
      name: 'plan',
      summary: 'show what would change and why, without changing it',
      load: () => import('./plan.ts'),
    },
    {
      name: 'once',
      summary: 'apply the configuration once, and report the result',
      load: () => import('./once.ts'),
    },
    {
      name: 'restart',
      summary: "restart a service; in a cluster, in this host's turn",
      portable: { option: 'home' },
      load: () => import('./restart.ts'),
    },
    {
      name: 'pause',
      summary: 'stop the agent from making changes, or suspend failover',
      load: () => import('./pause.ts'),
    },
    { name: 'resume', summary: 'end a pause, or retry failed stages now', load: () => import('./resume.ts') },
    {
      name: 'remove',
      summary: 'remove a service that is no longer configured from this host',
      load: () => import('./remove.ts'),
    },
    {
      name: 'keys',
      summary: 'show and rotate the keys of the secret',
      portable: { option: 'via' },
      load: () => import('./keys.ts'),
    },
    {
      name: 'authority',
      summary: 'print the CA certificates with which clients verify a service',
      portable: { option: 'home' },
      load: () => import('./authority.ts'),
    },
  ]),
  ...under('Work with AWS and many hosts', [
    {
      name: 'fleet',
      summary: 'inspect and operate many hosts through SSM',
      portable: true,
      load: () => import('./fleet.ts'),
    },
    {
      name: 'attach',
      summary: 'follow a command again that runs on another host',
      load: () => import('./attach.ts'),
    },
    { name: 'image', summary: 'build, verify and seal a machine image', load: () => import('./image.ts') },
    {
      name: 'root',
      summary: 'prepare this host for a new root volume',
      load: () => import('./root.ts'),
    },
    {
      name: 'iam-policy',
      summary: 'print the least-privilege IAM policy for hosts or operators',
      portable: true,
      load: () => import('./iam-policy.ts'),
    },
    {
      name: 'compact',
      summary: 'remove obsolete entries of the role record from SSM',
      portable: true,
      load: () => import('./compact.ts'),
    },
  ]),
  ...under('Run the agent', [
    {
      name: 'run',
      summary: 'run the daemon, which keeps this host as configured',
      load: () => import('./run.ts'),
    },
    {
      name: 'up',
      summary: 'run services in the foreground, without systemd',
      portable: true,
      load: () => import('./up.ts'),
    },
    {
      name: 'failover-hook',
      summary: 'called by Orchestrator: stores one event and exits',
      load: () => import('./failover-hook.ts'),
    },
    {
      name: 'version',
      summary: 'print the version, the commit and the version of Node.js',
      portable: true,
      load: () => import('./version.ts'),
    },
    {
      name: 'completion',
      summary: 'print the completion script for bash, zsh or fish',
      portable: true,
      load: () => import('./completion.ts'),
    },
    {
      name: 'help',
      summary: 'list the commands, or show the help of one',
      portable: true,
      load: () => import('./help.ts'),
    },
  ]),
];

/** Only units of the package call them, so neither the help nor the completion names them. */
export const unlisted: readonly CommandEntry[] = [
  {
    name: 'remote',
    summary: 'called by SSM for --group, and by the unit of a job',
    load: () => import('./remote.ts'),
  },
  {
    name: 'renew-lease',
    summary: 'called by hostkeel.renew.service',
    load: () => import('./renew-lease.ts'),
  },
  {
    name: 'upgrade-step',
    summary: 'called by hostkeel-upgrade.service',
    load: () => import('./upgrade-step.ts'),
  },
  {
    name: 'first-backup',
    summary: 'called by hostkeel-first-backup.service',
    load: () => import('./first-backup.ts'),
  },
  {
    name: 'follow-source',
    summary: 'called by the unit that follows the source of a PostgreSQL cluster',
    load: () => import('./follow-source.ts'),
  },
  {
    name: 'record-command',
    summary: 'called for a command that has run outside the cluster',
    load: () => import('./record-command.ts'),
  },
  {
    name: 'before-shutdown',
    summary: 'called by hostkeel.shutdown.service',
    load: () => import('./before-shutdown.ts'),
  },
];
