/** Linux's device numbers. */

/** Unpacks a device number from makedev(3) into major:minor. */
export const deviceName = (device: number): string => {
  const dev = BigInt(device);
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & 0xfffff000n);
  return `${major}:${(dev & 0xffn) | ((dev >> 12n) & 0xffffff00n)}`;
};
