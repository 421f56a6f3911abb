/** Whether this is what a power loss leaves of a file that was not synced: nothing, or zeros on some file systems. */
export const isTorn = (text: string | undefined): boolean => text?.replaceAll('\0', '') === '';
