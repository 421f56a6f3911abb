/** Sets the differences apart that the operator has accepted by name, and says what to do about the others. Pure. */

interface Named {
  readonly name: string;
  readonly setting?: string;
}

/** As an operator types it: `shop.orders`, `app@%`, `sql_mode`. */
export const bareName = (name: string): string =>
  name
    .replaceAll(/[`'"]/g, '')
    .replace(/^time_zone$/, 'default_time_zone')
    .replace(/^tx_isolation$/, 'transaction_isolation');

export const isAccepted = ({ name }: Named, accepted: readonly string[] = []): boolean =>
  accepted.map(bareName).includes(bareName(name));

export const sortDifferences = <T extends Named & { readonly kind: string }>(
  all: readonly T[],
  accepted: readonly string[],
) => ({
  differences: [],
  ...Object.groupBy(all, (one) => {
    if (isAccepted(one, accepted)) return 'accepted';
    return one.kind === 'counter' ? 'warnings' : 'differences';
  }),
});

/** In YAML. Empty if no setting can carry one of them over. */
export const settingsToAdd = (differences: readonly Named[]): string => {
  const pairs = differences.flatMap(({ name, setting }) =>
    setting === undefined ? [] : `${name}: ${/^\d{1,15}$/.test(setting) ? setting : JSON.stringify(setting)}`,
  );
  return pairs.length === 0 ? '' : `settings: { ${pairs.join(', ')} }`;
};
