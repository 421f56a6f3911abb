/** What a stage should look like. A profile's pure `desired` makes these; `plan` compares them with what is. */
import type { Exit } from './errors.ts';
import type { NewFile } from './files.ts';
import type { Archive, ExactPackage } from './image.ts';
import type { Step, StepKinds } from './step.ts';

export interface PackageWant {
  readonly kind: 'package';
  /** The first that the host's repositories know is taken; any one that is installed satisfies. */
  readonly anyOf: readonly string[];
  /** Images pin what they are made of; a service takes what the repositories have. */
  readonly exact?: ExactPackage;
  /** Of the very version that one of these has here: a newer one would bring a newer server, and restart it. */
  readonly beside?: readonly string[];
  /** For people: which repository has it, where distributions do not. */
  readonly source?: string;
  readonly because: string;
}

/** Software that comes as an archive; which one lies there is told by a file beside it. */
export interface ArchiveWant extends Archive {
  readonly kind: 'archive';
  readonly because: string;
}

export interface UserWant {
  readonly kind: 'user';
  readonly name: string;
  readonly home: string;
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
  /** No way back removes or restores it: the service must never start without it. */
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
  /** `free`: at once. `governed`: one host of the cluster at a time; `held`: not now, shown as pending. */
  readonly restart: 'free' | 'governed' | 'held';
  readonly restartBecause: string;
  /** Before a governed restart: leadership is yielded first, for instance. */
  readonly beforeRestart?: readonly Step[];
  /** It hangs, and is to be restarted although it has loaded what is wanted: why, and by which rule. */
  readonly again?: Pick<UnitWant, 'restart' | 'restartBecause' | 'beforeRestart' | 'because'>;
  readonly because: string;
}

/** One of a program's settings, as it stands in its file. */
export interface JudgedSetting {
  /** Where it stands in the configuration. */
  readonly place: string;
  readonly line: string;
  /** The same for the program's command line. */
  readonly argument: string;
  /** Absent: the program was not asked. `refused`: its own words. */
  readonly answer?: { readonly refused?: string };
}

/**
 * Settings that are new in a file are shown to the program before the file is written. While it refuses one, everything that
 * the services of the stage read stays as it is.
 */
export interface JudgeWant {
  readonly kind: 'judge';
  /** One that never ran here has nothing to lose. */
  readonly unit: string;
  readonly path: string;
  readonly settings: readonly JudgedSetting[];
  /** Asks the program; the arguments of the settings follow. */
  readonly ask: Omit<StepKinds['settings.judge'], 'lines'>;
  readonly because: string;
}

/** A step that the profile itself found necessary from the facts. */
export interface DoWant {
  readonly kind: 'do';
  readonly step: Step;
}

/** Nothing after this happens before it is over. Said, not polled: the next pass reads again. */
export interface WaitWant {
  readonly kind: 'wait';
  /** `local`: this host's own service comes up; `barrier`: others are needed. */
  readonly scope: 'local' | 'barrier';
  readonly until: string;
  /** For whom or what, in full: member ids with addresses, unit names. */
  readonly for: readonly string[];
  readonly because: string;
  /** It may be over at this monotonic instant, ms: the next look is not later. */
  readonly due?: number;
  /** Nothing of the service is needed here yet, or a restart elsewhere may end it: nobody has to wait with one until it is over. */
  readonly idle?: true;
  /** Other services that depend on this one go on: what it waits for may need them. */
  readonly apart?: true;
  /** Of a barrier behind which this host's own service may end again and again: that goes on counting, and time does not. */
  readonly onTrial?: true;
}

/** Refused for safety, or a prerequisite is missing: nothing after this happens, and a person is told. */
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
  | JudgeWant
  | DoWant
  | WaitWant
  | RefuseWant;

/** A service's turn. Wants are brought about in this order. */
export interface DesiredStage {
  readonly name: string;
  readonly service: string;
  readonly dependsOn: readonly string[];
  readonly required: boolean;
  /** For all local waits of the stage together, ms. */
  readonly timeoutMs: number;
  readonly shouldRun: { readonly run: boolean; readonly because: string };
  /** What must be there before the first step; not empty means failed, with this list. */
  readonly prerequisites: readonly {
    readonly missing: string;
    readonly remedy: string;
    readonly exit: Exit;
  }[];
  readonly wants: readonly Want[];
}
