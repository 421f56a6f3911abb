/** The port for reading the cluster's credentials. */
import type { CallContext } from '../../model/call.ts';
import type { SecretBundle } from '../../model/secret.ts';

export interface Secrets {
  /**
   * Reads the credentials secret. It is JSON: purpose → password, or `{ "username", "password" }`. The user name defaults to
   * the purpose, and other keys are ignored. Any other shape is a ProviderError `invalid` that quotes none of the content.
   */
  bundle(ctx: CallContext): Promise<SecretBundle>;
}
