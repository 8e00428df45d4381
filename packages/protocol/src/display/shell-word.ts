/** A word of a command that people paste into a shell. The shell expands nothing in it. */
export const shellWord = (word: string): string =>
  /^[\w./:@,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
