/** The certificate authorities that a client trusts. */
import { readFile } from 'node:fs/promises';

/** Node's own, and those of the PEM files that can be read. */
export const withDefaultAuthorities = async (files: readonly string[]): Promise<string[]> => {
  const { getCACertificates } = await import('node:tls');
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => [])));
  return [...getCACertificates(), ...texts.flat()];
};
