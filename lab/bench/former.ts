/** The release that the bench measures beside this one. */
export const former = { name: '0.4.0', commit: 'f03c596' } as const;
