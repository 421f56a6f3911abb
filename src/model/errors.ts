/** Errors for people, and the exit codes they lead to. */

/** The one table of exit codes: an interface that other programs script against. */
export const exitCodes = {
  ok: { code: 0, meaning: 'done, or healthy' },
  failed: { code: 1, meaning: 'failed, or unhealthy' },
  pending: { code: 2, meaning: 'changes pending (plan --detailed-exitcode)' },
  unknown: { code: 3, meaning: 'unknown: could not be checked' },
  refused: { code: 4, meaning: 'refused for safety; the reason is given' },
  usage: { code: 64, meaning: 'wrong usage' },
  unavailable: { code: 69, meaning: 'something needed is unavailable' },
  bug: { code: 70, meaning: 'internal error; the stack trace is shown' },
  tempfail: { code: 75, meaning: 'timed out or must wait; try again' },
  noperm: { code: 77, meaning: 'no permission' },
  config: { code: 78, meaning: 'configuration is wrong' },
} as const;

export type Exit = keyof typeof exitCodes;

/** An error whose message is meant for a person: it names the subject, the value and the remedy. */
export class OperatorError extends Error {
  readonly exit: Exit;
  readonly remedy: string;

  constructor(exit: Exit, message: string, remedy: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'OperatorError';
    this.exit = exit;
    this.remedy = remedy;
  }
}

/**
 * Why a call to the outside failed. `denied` names the IAM action in `remedy`; `doubt` means the call
 * may have had its effect.
 */
export type ProviderFault =
  'throttled' | 'denied' | 'unreachable' | 'timeout' | 'not-found' | 'invalid' | 'skew' | 'doubt';

export class ProviderError extends OperatorError {
  readonly fault: ProviderFault;

  constructor(fault: ProviderFault, message: string, remedy: string, options?: ErrorOptions) {
    super(fault === 'denied' ? 'noperm' : 'unavailable', message, remedy, options);
    this.name = 'ProviderError';
    this.fault = fault;
  }
}

export const hasFault = (error: unknown, ...faults: readonly ProviderFault[]): error is ProviderError =>
  error instanceof ProviderError && faults.includes(error.fault);

/** A server has answered, and has no TLS or a certificate that cannot be verified. It was sent no password. */
export class UnverifiedServer extends ProviderError {}

/** For a command that has no meaning on a host without a cluster. */
export const withoutCluster = (command: string): OperatorError =>
  new OperatorError(
    'refused',
    `agent ${command} is for a cluster, and this host's configuration has none`,
    'agent status shows the services of this host',
  );

/** A path leads through a symbolic link that a user other than root could have made. */
export class UntrustedLink extends OperatorError {
  constructor(link: string, uid: number) {
    super(
      'refused',
      `${link} is a symbolic link of another user (uid ${uid}), which root does not follow`,
      `if you did not make it, remove it; if it leads to the right place: chown -h root '${link.replaceAll("'", "'\\''")}'`,
    );
  }
}

/** Another member has to run the command, and nothing was done here. It is shown only if the command cannot be carried there. */
export class WrongHost extends OperatorError {
  /** An instance id, `primary` or `replica`. */
  readonly host: string;
  /** Prints the refusal, for a command that has a report for it. */
  readonly show: (() => void) | undefined;

  constructor(host: string, message: string, remedy: string, show?: () => void) {
    super('refused', message, remedy);
    this.host = host;
    this.show = show;
  }
}
