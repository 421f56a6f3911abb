/** Where the parts of a Java service are, by the layout of its distribution. */

/** `pulsar`: Pulsar's distribution, which has all of them; `apache`: the service's own. */
export type Layout = 'pulsar' | 'apache';

export interface Distribution {
  readonly home: string;
  readonly user: string;
  /** Its directory makes the distribution: without it there is none. */
  readonly libraries: string;
}

interface Given {
  readonly layout: Layout;
  readonly home?: string | undefined;
  readonly user?: string | undefined;
}

/** `own`: what its own distribution calls itself. */
export const distributionOf = ({ layout, home, user }: Given, own: string): Distribution => {
  const name = layout === 'pulsar' ? 'pulsar' : own;
  const top = home ?? `/opt/${name}`;
  return { home: top, user: user ?? name, libraries: `${top}/lib` };
};
