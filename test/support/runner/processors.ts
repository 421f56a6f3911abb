/** How busy the machine is. */
import { cpus } from 'node:os';

/** Of all processors since they started, ms. */
export const processors = (): { readonly idle: number; readonly all: number } =>
  cpus()
    .map(({ times }) => times)
    .reduce(
      (sum, { user, nice, sys, irq, idle }) => ({
        idle: sum.idle + idle,
        all: sum.all + user + nice + sys + irq + idle,
      }),
      { idle: 0, all: 0 },
    );

/** From 0 to 1. */
export const busyShare = (since: ReturnType<typeof processors>): number => {
  const now = processors();
  return 1 - (now.idle - since.idle) / Math.max(1, now.all - since.all);
};
