/** The pooler's wants. They follow the router's, so that no problem of theirs keeps it from routing. Pure. */
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { FileWant, Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import { fingerprintOf } from '../../common/fingerprint.ts';
import { absent, lasting, misconfigured, removeForGood, rootFile, waitFor } from '../../common/wants.ts';
import type { Input } from '../options.ts';
import type { PoolerSeen, PoolerTls } from './observe.ts';
import { configText, rulesText, unitText, usersText } from './pgbouncer.ts';
import { group, poolerPlacesOf, program } from './places.ts';
import { limitsOf, loginsOf, type Pooled } from './settings.ts';

const rule = { restart: 'free', restartBecause: 'its unit has changed' } as const;

const plainFile = (...given: Parameters<typeof rootFile>): FileWant => lasting(rootFile(...given));

const secretFile = (...given: Parameters<typeof rootFile>): FileWant => ({
  ...plainFile(...given),
  mode: 0o640,
  group,
});

export const poolerFiles = (input: Pooled, version: string): readonly [unit: FileWant, config: FileWant] => [
  textFile(
    poolerPlacesOf(input).unitPath,
    unitText(input),
    "the package's own unit stays free for other uses",
  ),
  textFile(poolerPlacesOf(input).files.config, configText(input, version), "PgBouncer's settings"),
];

const tlsFiles = (input: Pooled, tls: PoolerTls | undefined): readonly FileWant[] => {
  const { files } = poolerPlacesOf(input);
  if (tls?.certificate === undefined) return [];
  return [
    plainFile(files.authority, [tls.authority], 'clients verify the pooler by it'),
    plainFile(files.serverAuthority, [tls.serverAuthority], 'the pooler verifies the servers by it'),
    secretFile(files.certificate, [tls.certificate.key, tls.certificate.chain], "the pooler's certificate"),
  ];
};

export const loginRemedy = 'correct the secret, or the option pooler.users';

/** Whatever stops these wants leaves a running pooler as it is. */
const runningWants = (
  input: Pooled,
  { secrets }: Facts,
  { version, tls, obstacle }: PoolerSeen,
): readonly Want[] => {
  const { unitName, files } = poolerPlacesOf(input);
  const bundle = lastKnown(secrets)?.value;
  if (version.kind === 'unknown' || version.value === undefined)
    return [
      waitFor(
        'local',
        "PgBouncer's version is read",
        [program],
        version.kind === 'unknown' ? version.because : 'its settings depend on it',
      ),
    ];
  if (bundle === undefined)
    return [
      waitFor('barrier', 'the secret is read', [unitName], secrets.kind === 'unknown' ? secrets.because : ''),
    ];
  if (tls?.problem?.until) return [waitFor('barrier', tls.problem.until, [unitName], tls.problem.because)];
  const problem = obstacle ?? tls?.problem;
  if (problem) return [misconfigured(problem.because, problem.remedy)];
  const { logins, problems } = loginsOf(input, bundle);
  const [unit, config] = poolerFiles(input, version.value);
  const settings = [
    ...tlsFiles(input, tls),
    secretFile(files.users, usersText(logins), "its users' passwords"),
    plainFile(files.rules, [rulesText(limitsOf(input, bundle))], 'from where and how its users may log in'),
    config,
  ];
  return [
    ...settings,
    unit,
    {
      ...runningUnit(unitName, [unit, ...settings], rule, 'the pooler'),
      enabled: true,
      inUse: true,
      cold: fingerprintOf([unit]),
      hot: fingerprintOf(settings),
      reload: 'signal',
    },
    ...(problems.length === 0
      ? []
      : [misconfigured(`the pooler cannot log in ${problems.join('; ')}`, loginRemedy)]),
  ];
};

export const poolerWants = (input: Pooled, facts: Facts, seen: PoolerSeen): readonly Want[] => [
  {
    kind: 'package',
    anyOf: ['pgbouncer'],
    source: 'Debian and Ubuntu have it, and Amazon Linux 2023 in its repository SPAL',
    because: 'it pools the connections',
  },
  { kind: 'user', name: group, home: '/nonexistent', because: "its group reads the pooler's passwords" },
  ...runningWants(input, facts, seen),
];

/** After the option is removed. The state's file goes last, for it shows that there was a pooler. */
export const removalWants = (input: Input): readonly Want[] => {
  const { unitName, unitPath, files } = poolerPlacesOf(input);
  const because = 'the option pooler is gone';
  return [
    { ...runningUnit(unitName, [], rule, because), running: false, ifPresent: true },
    absent(unitPath, because),
    // No copy of the passwords is kept for a rollback.
    ...Object.values(files).map((path) => removeForGood(input.service, path, because)),
  ];
};
