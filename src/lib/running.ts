/** Ms since this process began, for durations. The first use of `performance` loads half a megabyte. */
export const runningMs = (): number => process.uptime() * 1000;
