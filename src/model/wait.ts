/** The decision to wait, which every pure decision shares. */

export interface Wait {
  readonly kind: 'wait';
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
}

export const wait = (until: string, whom: readonly string[], because: string): Wait => ({
  kind: 'wait',
  until,
  for: whom,
  because,
});
