/**
 * The wants, which describe the desired state of a stage. A profile's pure `desired` makes them, and `plan` compares them
 * with the current state.
 */

import type { Exit } from './errors.ts';
import type { NewFile } from './files.ts';
import type { Archive, ExactPackage } from './image.ts';
import type { WindowTimes } from './maintenance.ts';
import type { Once } from './program.ts';
import type { Step, StepKinds } from './step.ts';

export interface PackageWant {
  readonly kind: 'package';
  /** Any of these satisfies the want. If none is installed, the first that the repositories have is taken. */
  readonly anyOf: readonly string[];
  /** Images pin their versions. A service takes what the repositories have. */
  readonly exact?: ExactPackage;
  /** Match the installed version of one of these packages. A newer version would pull in a newer server, and restart it. */
  readonly beside?: readonly string[];
  /** For messages: which repository has the package, if the distributions do not. */
  readonly source?: string;
  /** An installed package of this major version or a later one is refused. */
  readonly tooNew?: { readonly major: number; readonly because: string; readonly remedy: string };
  readonly because: string;
}

/** Software that comes as an archive. A marker file records which archive was unpacked. */
export interface ArchiveWant extends Archive {
  readonly kind: 'archive';
  readonly because: string;
}

/** Data that may outlast the root volume, and with it the user's id. `sample`: an entry of the directory that the user always owns. */
export interface OwnedData {
  readonly directory: string;
  readonly sample: string;
}

export interface UserWant {
  readonly kind: 'user';
  readonly name: string;
  readonly home: string;
  /** If such data has another owner, it is given to this user before a server starts on it. */
  readonly owns?: readonly OwnedData[];
  readonly because: string;
}

export interface DirectoryWant {
  readonly kind: 'directory';
  readonly path: string;
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
  readonly because: string;
}

export interface FileWant extends NewFile {
  readonly kind: 'file';
  /** No rollback removes or restores this file, because the service must never start without it. */
  readonly lasting?: true;
  readonly because: string;
}

export interface AbsentWant {
  readonly kind: 'absent';
  readonly path: string;
  readonly because: string;
}

/**
 * A unit and what it must have loaded. `cold` and `hot` are fingerprints of the desired settings: when
 * `cold` differs from what runs it is restarted, when only `hot` differs it is reloaded.
 */
export interface UnitWant {
  readonly kind: 'unit';
  readonly name: string;
  readonly enabled: boolean;
  readonly running: boolean;
  readonly cold: string;
  readonly hot: string;
  /** Files whose change the fingerprints stand for: the running unit loaded them if it started after them. */
  readonly reads: readonly string[];
  readonly reload: 'signal' | 'none';
  /** A reload waits until the process is this old, ms. The signal ends a process that has no handler for it yet. */
  readonly reloadAfterMs?: number;
  /** `free`: at once. `governed`: one host of the cluster at a time. `held`: not now; it is shown as pending. */
  readonly restart: 'free' | 'governed' | 'held';
  readonly restartBecause: string;
  /**
   * The cluster lacks redundancy until this restart. It goes before all others, and waits neither for the restart interval nor
   * for the health of other services, so `restart` alone must say whether the server can be spared.
   */
  readonly urgent?: true;
  /** What frees a held restart, if a switchover does not. */
  readonly restartRemedy?: string;
  /** A restart for changed settings waits until this maintenance window is open. */
  readonly window?: { readonly times: WindowTimes; readonly isOpen: boolean };
  /** The unit restarts freely but has users, so files that it failed to start with are not retried. */
  readonly inUse?: true;
  /** It has no previous files that are worth going back to, so nothing is rolled back. */
  readonly noWayBack?: true;
  /** The service manager restarts it by the policy of a `Program`. A clean exit may be final. */
  readonly hasPolicy?: true;
  readonly once?: Once;
  /** For a unit that must be off: one that is missing or masked is off too. */
  readonly ifPresent?: true;
  /** Before a governed restart: leadership is yielded first, for instance. */
  readonly beforeRestart?: readonly Step[];
  /** In a preview: the primary itself will restart for these settings, which no switchover spares it. */
  readonly interruptsPrimary?: true;
  /** Restart the unit although it has loaded the wanted settings. Gives the reason, and how the restart is governed. */
  readonly again?: Pick<UnitWant, 'restart' | 'restartBecause' | 'beforeRestart' | 'because'> & {
    /** The unit works meanwhile, so the restart waits for `window`. */
    readonly canWait?: true;
  };
  readonly because: string;
}

/** One of a program's settings, as written in its file. */
export interface ValidatedSetting {
  /** The setting's place in the configuration. */
  readonly place: string;
  readonly line: string;
  /** The same setting as a command-line argument. */
  readonly argument: string;
  /** Absent: the program was not asked. `refused`: its error message. */
  readonly answer?: { readonly refused?: string };
}

/**
 * Has the program check a file's new settings before the file is written. While it refuses one, all files that the stage's
 * services read stay as they are.
 */
export interface ValidationWant {
  readonly kind: 'judge';
  /** The program's unit. One that never ran on this host has nothing to lose. */
  readonly unit: string;
  readonly path: string;
  readonly settings: readonly ValidatedSetting[];
  /** The step that asks the program. The settings' arguments are appended. */
  readonly ask: Omit<StepKinds['settings.judge'], 'lines'>;
  readonly because: string;
}

/** A step that the profile itself found necessary from the facts. */
export interface DoWant {
  readonly kind: 'do';
  readonly step: Step;
  /** In a preview: the command changes nothing, and this exit code rejects the configuration. */
  readonly refusesWith?: number;
  /** With `refusesWith`: packages, each with its alternatives. While one has yet to be installed, the refusal is only a warning. */
  readonly unlessInstalling?: readonly (readonly string[])[];
  /** The step knows nothing of `--root`, so it is refused below another root. */
  readonly onHost?: true;
}

/** No later want is acted on until this wait is over. Nothing polls: the next pass reads again. */
export interface WaitWant {
  readonly kind: 'wait';
  /** `local`: waits for this host's own service to come up. `barrier`: waits for others. */
  readonly scope: 'local' | 'barrier';
  readonly until: string;
  /** For whom or what, in full: member ids with addresses, unit names. */
  readonly for: readonly string[];
  readonly because: string;
  /** For a wait that a person may have to end. */
  readonly remedy?: string;
  /** The wait may end at this monotonic instant, ms. The next pass runs no later. */
  readonly due?: number;
  /** The wait comes and goes on a busy host that is well. Status shows it only when it has lasted this long, ms. */
  readonly graceMs?: number;
  /** The service is not needed here yet, or a restart elsewhere may end the wait. So it delays no other host's restart. */
  readonly idle?: true;
  /** Services that depend on this one go ahead, because the awaited event may need them. */
  readonly apart?: true;
  /** For a barrier during which this host's service may crash repeatedly. The crashes still count, but time does not. */
  readonly onTrial?: true;
  /** For a local wait: more time would not help, so changed files are rolled back at once. */
  readonly hopeless?: true;
}

/** Refused for safety, or a prerequisite is missing: nothing after this happens, and the stage fails with the remedy. */
export interface RefuseWant {
  readonly kind: 'refuse';
  readonly exit: Exit;
  readonly because: string;
  readonly remedy: string;
}

export type Want =
  | PackageWant
  | ArchiveWant
  | UserWant
  | DirectoryWant
  | FileWant
  | AbsentWant
  | UnitWant
  | ValidationWant
  | DoWant
  | WaitWant
  | RefuseWant;

/** One stage of a service. Its wants are applied in order. */
export interface DesiredStage {
  /** Its service needs no cluster. */
  readonly alone?: true;
  readonly name: string;
  readonly service: string;
  readonly dependsOn: readonly string[];
  readonly required: boolean;
  /** A failover needs it. So the roles' loop runs it, and not the cycle. It must have no slow steps. */
  readonly movesRoles?: true;
  /** The cluster has no primary, so an earlier failure of this stage holds no step back. */
  readonly withoutBackoff?: true;
  /** The timeout for all `local` waits of the stage together, ms. */
  readonly timeoutMs: number;
  /** `deferred`: it has changes for later. A plan shows them, and nothing waits for them. */
  readonly shouldRun: { readonly run: boolean; readonly because: string; readonly deferred?: true };
  /** The missing prerequisites of the first step. If there are any, the stage fails with this list. */
  readonly prerequisites: readonly {
    readonly missing: string;
    readonly remedy: string;
    readonly exit: Exit;
  }[];
  readonly wants: readonly Want[];
}
