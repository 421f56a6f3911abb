/** What a profile learns of its cluster's origin. `withOrigin` puts it among the options. Pure. */

/** Whether the cluster gets the defaults of a new one. It is decided before a server's first start, and then stays. */
export const isNewPulsar = (options: object): boolean => 'isNew' in options && options.isNew === true;
