/** When the checks begin to warn (`ahead`), and when a stop is `near`. docs/forecasts.md gives the reasons. Pure. */

interface Marks {
  readonly ahead: number;
  readonly near: number;
}

export interface Limits {
  /** These three are shares of what can be used. */
  readonly wraparound: Marks;
  readonly sequences: Marks;
  readonly connections: Marks;
  readonly openSeconds: number;
  readonly preparedSeconds: number;
  /** Committed transactions whose undo logs are not purged. */
  readonly undoLength: number;
}

export const limits: Limits = {
  wraparound: { ahead: 0.25, near: 0.85 },
  sequences: { ahead: 0.75, near: 0.98 },
  connections: { ahead: 0.8, near: 0.95 },
  openSeconds: 3_600,
  preparedSeconds: 600,
  undoLength: 1_000_000,
};

/** How many culprits a check names. */
export const mostNamed = 3;

export const urgencyAt = (share: number, { ahead, near }: Marks): keyof Marks | undefined => {
  if (share >= near) return 'near';
  return share >= ahead ? 'ahead' : undefined;
};
