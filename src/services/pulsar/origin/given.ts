/** What a profile learns of its cluster's origin. `withOrigin` puts it among the options. Pure. */

/** Whether the cluster gets the defaults of a new one. It is decided before a server's first start, and then stays. */
export const isNewPulsar = (options: object): boolean => 'isNew' in options && options.isNew === true;

/** The generation of the cluster's defaults; 0 if it has no origin. */
export const defaultsOf = (options: object): number =>
  'defaults' in options && typeof options.defaults === 'number' ? options.defaults : 0;

/** Whether the cluster was formed with the defaults that guard acknowledgements and grants. */
export const hasStrictDefaults = (options: object): boolean => defaultsOf(options) >= 2;
