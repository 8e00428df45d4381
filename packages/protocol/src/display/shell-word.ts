/**
 * Quotes an argument of a command that people paste into a shell, so that nothing in it expands.
 */
export const shellWord = (word: string): string =>
  /^[\w./:@,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
