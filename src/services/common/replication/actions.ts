/** The variables that an action gets in its environment, and their substitution in its arguments. Pure. */

export const variables = [
  'HOSTKEEL_CLUSTER',
  'HOSTKEEL_EPOCH',
  'HOSTKEEL_KEY',
  'HOSTKEEL_REASON',
  'HOSTKEEL_WRITER_INSTANCE',
  'HOSTKEEL_WRITER_ADDRESS',
  'HOSTKEEL_OLD_WRITER_INSTANCE',
  'HOSTKEEL_OLD_WRITER_ADDRESS',
] as const;

export type ActionEnvironment = { readonly [name in (typeof variables)[number]]: string };

const named = /\$(?:\{(HOSTKEEL_\w+)\}|(HOSTKEEL_\w+))/g;

const isKnown = (name: string): name is (typeof variables)[number] =>
  (variables as readonly string[]).includes(name);

const isScript = (argv: readonly string[], at: number): boolean =>
  /^-[a-z]*c$/.test(argv[at - 1] ?? '') && /\s/.test(argv[at] ?? '');

/** What systemd sets for a unit. Other names in a script may be its own variables, which systemd would replace with nothing. */
const unitVariables = ['HOME', 'INVOCATION_ID', 'LANG', 'LOGNAME', 'PATH', 'SHELL', 'USER'];

/** Means the same to a shell inside and outside of quotes. */
const plainWord = /^[\w./:@-]*$/;

/** `${NAME}` is replaced even between single quotes, unless its value could become code. The shell expands the rest itself. */
const fillScript = (script: string, environment: ActionEnvironment): string =>
  script.replaceAll(/\$(?:\$|\{(\w+)\})?/g, (all: string, name: string = '') => {
    if (all === '$$' || unitVariables.includes(name)) return all;
    const isPlain = isKnown(name) && name !== 'HOSTKEEL_REASON' && plainWord.test(environment[name]);
    return isPlain ? environment[name] : `$${all}`;
  });

/**
 * Substitutes the variables without a shell, so a value always stays within its own argument. The result is for systemd, which
 * expands other variables, and reads `$$` as a dollar sign.
 */
export const fillArguments = (argv: readonly string[], environment: ActionEnvironment): readonly string[] =>
  argv.map((text, at) =>
    isScript(argv, at)
      ? fillScript(text, environment)
      : text.replaceAll(named, (all: string, braced?: string, bare?: string) => {
          const name = braced ?? bare ?? '';
          return isKnown(name) ? environment[name].replaceAll('$', () => '$$') : all;
        }),
  );

/** The placeholders of Orchestrator's hooks. The agent does not substitute them. */
const placeholder =
  /\{(?:successor(?:Host|Port|Alias|BinlogCoordinates)|failed(?:Host|Port)|fail(?:ure|over)[A-Z]\w*|instanceType|is(?:Master|CoMaster|Successful|Downtimed)|count(?:Replicas|Slaves)|(?:lost|slave|replica)(?:Replicas|Slaves|Hosts)|auto\w*Recovery|orchestratorHost|recoveryUID)\}/;

const counterparts: { readonly [name: string]: string } = {
  '{successorHost}': 'write $HOSTKEEL_WRITER_ADDRESS',
  '{failedHost}': 'write $HOSTKEEL_OLD_WRITER_ADDRESS',
  '{failureCluster}': 'write $HOSTKEEL_CLUSTER',
  '{failureClusterAlias}': 'write $HOSTKEEL_CLUSTER',
};

const others = `there are ${variables.map((name) => `$${name}`).join(', ')}`;

/** Finds a command substitution that no shell would expand. Its content is not quoted, as it may hold a password. */
const unexpanded = (argv: readonly string[], at: number): string | undefined => {
  const [found] = /\$\(|`/.exec(argv[at] ?? '') ?? [];
  if (found === undefined || /^-[a-z]*c$/.test(argv[at - 1] ?? '')) return undefined;
  const what = found === '`' ? 'backticks' : '$(…)';
  return `no shell expands the ${what}: put the whole line into a script, or write [/bin/sh, -c, "…"]`;
};

/** Finds the reason between single quotes, where nothing expands it. */
const quotedReason = (argv: readonly string[], at: number): string | undefined => {
  const quoted = isScript(argv, at) ? argv[at]?.match(/\\.|"(?:\\.|[^"\\])*"?|'[^']*'?/gs) : undefined;
  return quoted?.some((part) => part.startsWith("'") && part.includes('${HOSTKEEL_REASON}'))
    ? `\${HOSTKEEL_REASON} is not replaced between single quotes: write '"$HOSTKEEL_REASON"' there`
    : undefined;
};

/** Finds a program and its arguments written as one entry, as in a command line. */
const unsplit = ([program = '', ...rest]: readonly string[]): string | undefined => {
  const [, name] = /^(\S+)\s+\S/.exec(program) ?? [];
  return rest.length > 0 || name === undefined
    ? undefined
    : `${name} and its arguments are one entry, which is taken for the program's name: write [${name}, …], each argument as an entry of its own`;
};

const argumentProblem = (text: string): string | undefined => {
  const [found] = placeholder.exec(text) ?? [];
  if (found !== undefined)
    return `${found} is an Orchestrator placeholder, which the agent does not substitute: ${counterparts[found] ?? others}`;
  const unknown = [...text.matchAll(named)].find(([, braced, bare]) => !isKnown(braced ?? bare ?? ''));
  return unknown && `${unknown[0]} is not known: ${others}`;
};

export const actionAdvice = (
  actions: readonly { readonly name: string; readonly argv: readonly string[] }[],
): readonly string[] =>
  actions.flatMap(({ name, argv }) =>
    [
      unsplit(argv),
      ...argv.flatMap((text, at) => [argumentProblem(text), unexpanded(argv, at), quotedReason(argv, at)]),
    ].flatMap((problem) => (problem === undefined ? [] : [`actions: in argv of ${name}, ${problem}`])),
  );
