/** Formats a time of the state for answers. @param ms since the epoch */
export const iso = (ms: number): string => new Date(ms).toISOString();
