import { type Command, encodeLoggedCommand, joinLoggedCommands } from "../src/index.ts";

/** Makes an entry that every feature level reads, of commands that nobody has checked. */
export function encodeCommands(at: number, commands: readonly Command[]): Uint8Array {
  const encoded = commands.map((command) => encodeLoggedCommand(command, 0));
  return joinLoggedCommands(at, encoded, 0);
}
