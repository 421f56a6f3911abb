/** SHA-256 by the OpenSSL inside of Node. node:crypto would set up all of OpenSSL, which takes 6 MB. */
import { library } from './libc.ts';

const signatures = {
  SHA256_Init: { arguments: ['buffer'], return: 'i32' },
  SHA256_Update: { arguments: ['buffer', 'buffer', 'u64'], return: 'i32' },
  SHA256_Final: { arguments: ['buffer', 'buffer'], return: 'i32' },
} as const;

/** More than sizeof(SHA256_CTX), which is 112. */
const CONTEXT_BYTES = 256;

const load = () => {
  try {
    return library().lib.getFunctions(signatures);
  } catch {
    return undefined;
  }
};

/** Undefined if this Node does not export these functions. */
export const nativeSha256 = (): ((content: string | Buffer) => string) | undefined => {
  const openssl = load();
  if (openssl === undefined) return undefined;
  const [context, digest] = [Buffer.allocUnsafeSlow(CONTEXT_BYTES), Buffer.allocUnsafeSlow(32)];
  return (content) => {
    const bytes = typeof content === 'string' ? Buffer.from(content) : content;
    openssl.SHA256_Init(context);
    if (bytes.length > 0) openssl.SHA256_Update(context, bytes, BigInt(bytes.length));
    openssl.SHA256_Final(digest, context);
    return digest.toString('hex');
  };
};
