/** Checks a PostgreSQL service: its process, the application's login, TLS, and manual edits. Pure. */
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { type CheckVerdict, defineCheck } from '../common/check-verdict.ts';
import { tlsSettingsOf } from '../common/tls-option.ts';
import { processVerdict } from '../common/verdicts.ts';
import { secretProblem } from './desired-login.ts';
import { describeEdits, editsIn, parseWritten } from './edits.ts';
import { type Observed, textsOf } from './observed.ts';
import { databaseOf, type Input, manualTls } from './options.ts';
import { placesOf } from './places.ts';

const loginVerdict = (
  input: Input,
  facts: Pick<Facts, 'secrets'>,
  { login, disk }: Observed,
): CheckVerdict => {
  const say = defineCheck(
    'login',
    'self',
    `the application logs in to ${databaseOf(input)}`,
    'that a write would succeed',
  );
  const problem = secretProblem(input, facts);
  if (problem !== undefined) return say('unknown', 'not tried', problem.because);
  if (disk.kind === 'unknown') return say('unknown', 'not tried', disk.because);
  if (login === undefined) return say('fail', 'no login', 'the server takes no connections');
  if (login.kind === 'full')
    return {
      ...say('fail', 'no login', login.said),
      remedy: 'ss -tnp state established # lists the clients; shrink their pools, or raise max_connections',
    };
  if (login.kind !== 'ok') return say('fail', 'no login', login.said);
  const { secrets } = facts;
  return secrets.kind === 'unknown' && secrets.invalid === true
    ? say('degraded', 'logged in with the last good password', secrets.because)
    : say('pass', 'logged in', "the server took the secret's password");
};

const driftVerdicts = ({ options }: Input, observed: Observed): readonly CheckVerdict[] => {
  const disk = lastKnown(observed.disk)?.value;
  const written = parseWritten(disk?.files.record.text);
  if (options.drift === 'ignore' || disk === undefined || written === undefined) return [];
  const say = defineCheck(
    'drift',
    'self',
    'the settings are those of the options',
    'that the server has loaded them',
  );
  const edits = describeEdits(editsIn(textsOf(disk), written));
  return [
    edits === ''
      ? say('pass', 'no edits', 'the files are as the agent wrote them')
      : say(
          'degraded',
          `edited: ${edits}`,
          'move the edits into the options, or undo them with drift: correct',
        ),
  ];
};

const warningMs = 14 * 86_400_000;

const tlsVerdicts = ({ options }: Input, wall: number, { tls, login }: Observed): readonly CheckVerdict[] => {
  // The check `login` has the reason.
  if (login?.kind !== 'ok') return [];
  const say = defineCheck('tls', 'self', 'clients can verify the server', 'that they do');
  if (tls === undefined)
    return options.tls === undefined && manualTls(options).length === 0
      ? [say('pass', 'off', 'the server was set up without it; the option tls: on needs no restart')]
      : [];
  const isRequired = tlsSettingsOf(options.tls).mode === 'require';
  const problem = tls.problem && `${tls.problem.because}: ${tls.problem.remedy}`;
  if (login.unverified !== undefined || tls.onDisk === undefined)
    return [
      say(
        isRequired ? 'fail' : 'degraded',
        'not verified',
        problem ?? login.unverified ?? 'it has no certificate',
      ),
    ];
  const [from, until] = tls.onDisk.certificate.valid;
  const found = `${isRequired ? 'required' : 'offered'}, ends ${new Date(until).toISOString().slice(0, 16)}Z`;
  return problem !== undefined || until - wall < Math.min(warningMs, (until - from) / 6)
    ? [say('degraded', found, problem ?? 'supply a new certificate, or run the agent to renew its own')]
    : [say('pass', found, 'psql verified the certificate')];
};

export const verdicts = (
  input: Input,
  facts: Pick<Facts, 'secrets' | 'at'>,
  observed: Observed,
): readonly CheckVerdict[] => [
  processVerdict(observed.unit, placesOf(input).unit),
  loginVerdict(input, facts, observed),
  ...driftVerdicts(input, observed),
  ...tlsVerdicts(input, facts.at.wall, observed),
];
