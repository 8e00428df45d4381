/**
 * Prints the progress of a measurement to stderr. A terminal shows one line that is updated;
 * elsewhere, each message is a new line.
 */
export function progressLine(text: string): void {
  process.stderr.write(process.stderr.isTTY ? `\r\x1b[K${text}` : `${text}\n`);
}
