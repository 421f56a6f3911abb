/** All that `agent up` loads only when it needs the engine. */
import { nativeSha256 } from '../host/native/sha256.ts';
import { computeSha256With } from '../lib/sha256.ts';

export { snapshotSource } from '../config/up/snapshot.ts';
export { Up } from './foreground.ts';
export { choose } from './foreground-rig.ts';

const sha256 = nativeSha256();
if (sha256 !== undefined) computeSha256With(sha256);
