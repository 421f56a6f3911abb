/** How a server differs from a declaration. Pure. */
import type { RefuseWant } from '../../../model/want.ts';
import { refuse } from '../wants.ts';

export interface Difference {
  /** Such as `user/NAME` or `namespace/TENANT/NAME`. */
  readonly subject: string;
  readonly because: string;
  /** It alters what exists. */
  readonly alters: boolean;
  readonly refusal?: RefuseWant;
  /** Why it has to wait for other members. */
  readonly objection?: string | undefined;
}

export const refused = (subject: string, because: string, remedy: string) => [
  { subject, statements: [], because, alters: false, refusal: refuse(because, remedy) },
];
