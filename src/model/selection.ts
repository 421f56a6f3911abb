/** The stages that an operator chose for one run: `agent once --only` and `--from`. */
export interface Selection {
  /** These stages. */
  readonly only: readonly string[];
  /** These stages, and all that need them. */
  readonly from: readonly string[];
}

/** Marks a planned stage that does not take part in a run. It keeps its record, and only the steps that may not wait. */
export interface LeftOut {
  /** It has done enough for the stages that need it. */
  readonly ready: boolean;
  /** Some of its steps are held back. */
  readonly held: boolean;
  /** The stage was chosen, but it needs these, which were not chosen and have not completed. */
  readonly lacks?: readonly string[];
}
