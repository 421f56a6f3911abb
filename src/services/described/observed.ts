/** What is known of a described service in one pass. */
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { Migration, Refusal } from './sql/migration.ts';

/** A file that a task reads. */
export interface TaskFile {
  readonly path: string;
  /** Below the folder that the task names. */
  readonly name: string;
  readonly sha256: string;
}

export type TaskContent =
  | { readonly kind: 'inputs'; readonly files: readonly TaskFile[] }
  /** With `unfit`, the task runs only on a database that has its `flatMark`, and on the .sql files directly in its folder. */
  | { readonly kind: 'sql'; readonly files: readonly Migration[]; readonly unfit?: Refusal }
  | ({ readonly kind: 'refused' } & Refusal);

export interface TasksSeen {
  /** The names in the folder of finished tasks. */
  readonly done: Reading<readonly string[]>;
  /** For each task, in their order. */
  readonly files: readonly Reading<TaskContent>[];
}

export interface Observed {
  /** Undefined without a unit, or if it could not be read. */
  readonly unit: UnitState | undefined;
  /** The primary group of each account that owns something. One that does not exist yet is left out. */
  readonly groups: { readonly [user: string]: string };
  /** The service was once ready with files that a rollback would restore. */
  readonly hasPrevious: boolean;
  /** The service has no command, but the unit of an earlier command still runs. */
  readonly formerRuns: boolean;
  /** An earlier name of the service, of which this host still has something. */
  readonly oldName?: string | undefined;
  readonly readiness: readonly Verdict[];
  readonly waitedFor: readonly Verdict[];
  readonly tasks: TasksSeen;
}
