/** How a logical standby verifies its source. */
import type { Files } from '../../../host/files/port.ts';
import type { Seen } from '../../../tls/sources.ts';
import { sourceAuthorities } from '../../common/source-authority.ts';
import { authorityFileOf, type SourceTrust } from '../../common/source-option.ts';
import { tlsSettingsOf } from '../../common/tls-option.ts';
import type { Input } from '../options.ts';
import { authoritiesFileOf } from './desired.ts';

export { unverifiedRemedy } from '../../common/source-option.ts';

/** The authorities in PEM, and the file in which libpq finds them. Undefined if the operator has waived the verification. */
export const trustOf = async (input: Input, source: SourceTrust, seen: Seen, files: Pick<Files, 'bytes'>) => {
  const ca = await sourceAuthorities(source, tlsSettingsOf(input.options.tls).certificates, seen, files);
  const path = authorityFileOf(source, authoritiesFileOf(input));
  return ca === undefined || path === undefined ? undefined : { ca, path };
};
