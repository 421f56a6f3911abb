/** Describes a step in a few words. Never shows a file's content or a secret's value. */
import { describeText } from '../../model/secret.ts';
import type { Step, StepKind, StepOf } from '../../model/step.ts';

const octal = (mode: number): string => `0${mode.toString(8)}`;
const owned = (s: { readonly mode: number; readonly owner: string; readonly group: string }): string =>
  `${octal(s.mode)} ${s.owner}:${s.group}`;

const describers: { readonly [K in StepKind]: (step: StepOf<K>) => string } = {
  'package.install': (s) =>
    `install package ${s.anyOf.join(' or ')}${s.exact === undefined ? '' : ` ${s.exact.version}`}`,
  'archive.unpack': (s) => `unpack ${s.url} to ${s.path}`,
  'user.create': (s) => `create user ${s.name} with home ${s.home}`,
  'directory.ensure': (s) => `make directory ${s.path} (${owned(s)})`,
  'file.write': (s) => `write ${s.path} (${owned(s)})`,
  'file.remove': (s) => `remove ${s.path}`,
  'file.restore': (s) => `put back the previous ${s.path}`,
  'systemd.reload': () => 'reload the systemd unit files',
  'unit.enable': (s) => `enable ${s.unit}`,
  'unit.disable': (s) => `disable ${s.unit}`,
  'unit.start': (s) => `start ${s.unit}`,
  'unit.stop': (s) => `stop ${s.unit}`,
  'unit.reload': (s) => `reload ${s.unit}`,
  'unit.restart': (s) => `restart ${s.unit}`,
  'unit.loaded': (s) => `note what ${s.unit} has loaded`,
  'files.reject': (s) => `note that ${s.record.changed.join(', ')} did not work`,
  'settings.judge': (s) => `have ${s.argv[0]} validate ${s.lines.join(', ')}`,
  'command.run': (s) => `run ${s.shown ?? s.argv.join(' ')}${s.user === undefined ? '' : ` as ${s.user}`}`,
  'cloud.tag': (s) => `tag ${s.instance} with ${s.key}=${s.value}`,
  'cloud.prolong': (s) => `prolong the hook ${s.hook} for ${s.instance}`,
  'cloud.release': (s) => `complete the hook ${s.hook}: the group need not wait for ${s.instance}`,
  'dns.point': (s) => `point ${s.record.name} at ${s.record.address}`,
  'sql.run': (s) => `run SQL: ${s.statements.map(describeText).join('; ')}`,
  'server.activate': (s) =>
    `under the lease, ${s.file ? `write ${s.file.path} and ` : ''}run SQL: ${s.statements.map(describeText).join('; ')}`,
  'server.close': (s) => `make ${s.unit} read-only and disconnect its clients, or else kill it`,
  'sessions.close': () => "close the clients' sessions between their transactions",
  'api.call': (s) => `${s.method} ${s.url}`,
  'store.create': (s) => `create ${s.key} in the role store`,
  'state.note': () => 'update the agent state',
};

export const describeStep = (step: Step): string =>
  // The cast is safe: the map has a describer for exactly this step's kind.
  (describers[step.kind] as (s: Step) => string)(step);
