/** Holds the requests for cycles of chosen stages. Their results go to the caller only: they do not describe the whole host. */
import type { Outcome } from '../../model/plan.ts';
import type { Selection } from '../../model/selection.ts';

/** The reason for a wake-up that asks for no full cycle. */
export const selectionWake = 'agent once with chosen stages';

interface Request {
  readonly selection: Selection;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

export class SelectionQueue {
  readonly #requests: Request[] = [];

  ask(selection: Selection): Promise<Outcome> {
    return new Promise((resolve, reject) => this.#requests.push({ selection, resolve, reject }));
  }

  /** Answers the requests that have come. */
  async serve(run: (selection: Selection) => Promise<Outcome>): Promise<void> {
    for (const { selection, resolve, reject } of this.#requests.splice(0))
      await run(selection).then(resolve, reject);
  }
}
