/**
 * Checks commands for the Raft log, and encodes and decodes its entries. An entry is a msgpack array:
 * [form, log time, commands].
 *
 * The leader checks each command once (`prepareForLog`), and applies exactly what a follower will
 * decode. So from level 11 on, entries are read without a check, and the log's checksums protect
 * them. Earlier entries have the commands as they were sent, which the schema may still change.
 */

import { type Command, commandSchema } from "../commands/commands.ts";
import { ASSIGNMENTS_MAX, ENTRY_COMMANDS_MAX } from "../limits.ts";
import type { Assignment } from "../tasks/task.ts";
import { firstIssues, invalid, packr, unpackChecked } from "./codec.ts";
import { isPick, isPlainCommand } from "./hot-checks.ts";

/** The forms of an entry. Only some entries of level 2 are `routine`. */
const FORMS = { asSent: 1, routine: 2, checked: 3 } as const;
const CHECKED_FROM_LEVEL = 11;

const ADDRESS = ["task", "step", "member", "fence", "n"];
/**
 * The commands of a call make up most of a log. In a checked entry, they are lists without field
 * names: the index in this table, these fields, and an object with all others if there are any.
 * Null stands for an absent field, so none of these may have that value. Stored logs depend on this
 * table: add rows, but never change one.
 */
const ROWS: readonly (readonly [Command["type"], readonly string[]])[] = [
  [
    "EffectIntended",
    [
      ...ADDRESS,
      "name",
      "kind",
      "inputDigest",
      "onDoubt",
      "like",
      "input",
      "after",
      "asks",
      "done",
    ],
  ],
  ["EffectDone", [...ADDRESS, "outcome", "serviceMs", "seq", "at"]],
];

type Fields = Record<string, unknown>;

function toRow(command: Command): unknown {
  const index = ROWS.findIndex(([type]) => type === command.type);
  const names = ROWS[index]?.[1];
  if (names === undefined) return command;
  const fields = command as unknown as Fields;
  const row = [index, ...names.map((name) => fields[name] ?? null)];
  let others: Fields | undefined;
  for (const name in fields) {
    if (name === "type" || names.includes(name)) continue;
    others ??= {};
    others[name] = fields[name];
  }
  if (others !== undefined) row.push(others);
  return row;
}

function fromRow(row: unknown): Command {
  if (!Array.isArray(row)) return row as Command;
  const [type, names] = ROWS[row[0]] ?? [];
  if (names === undefined) throw invalid("unknown kind of row");
  const fields: Fields = { type };
  for (const [i, name] of names.entries()) if (row[i + 1] !== null) fields[name] = row[i + 1];
  return Object.assign(fields, row[names.length + 1]) as unknown as Command;
}

/** Byte fields become views of the same class as `bytes`, and the rules expect no Buffers. */
const unpack = (bytes: Uint8Array): unknown =>
  packr.unpack(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength));

/** Checks a command, and strips unknown fields. Throws TRIAD_FRAME_INVALID. */
export function checkCommand(value: unknown): Command {
  if (isPlainCommand(value)) return value;
  const parsed = commandSchema.safeParse(value);
  if (!parsed.success)
    throw invalid("unknown or invalid command", firstIssues(parsed.error.issues));
  return parsed.data;
}

export const isCommand = (value: unknown): boolean => commandSchema.safeParse(value).success;

/**
 * Checks a command, and returns it as a follower will decode it: without lone surrogates, for
 * example. Throws TRIAD_FRAME_INVALID.
 */
export function prepareForLog(value: unknown): Command {
  if (isPlainCommand(value)) return value;
  // A copy, because records may keep views of it, and the packer's buffer holds other messages too.
  return fromRow(unpack(new Uint8Array(packr.pack(toRow(checkCommand(value))))));
}

/** Like {@link prepareForLog}, for the router's picks. */
export function preparePicksForLog(picks: readonly Assignment[]): readonly Assignment[] {
  if (picks.length <= ASSIGNMENTS_MAX && picks.every(isPick)) return picks;
  const command = prepareForLog({ type: "Assign", assign: picks });
  return (command as Extract<Command, { type: "Assign" }>).assign;
}

/** Encodes a command that {@link prepareForLog} has returned, for an entry at this feature level. */
export function encodeLoggedCommand(command: Command, level: number): Uint8Array {
  return packr.pack(level >= CHECKED_FROM_LEVEL ? toRow(command) : command);
}

/**
 * Makes an entry of encoded commands, with the log time that the leader assigned. Throws for a time
 * that no coordinator could read back.
 */
export function joinLoggedCommands(
  at: number,
  commands: readonly Uint8Array[],
  level: number,
): Uint8Array {
  if (!isLogTime(at)) throw invalid("bad log time");
  const form = level >= CHECKED_FROM_LEVEL ? FORMS.checked : FORMS.asSent;
  // Each null takes one byte at the end, where the commands go instead.
  const withNulls = packr.pack([form, at, commands.map(() => null)]);
  const parts = [withNulls.subarray(0, withNulls.length - commands.length), ...commands];
  const entry = new Uint8Array(parts.reduce((bytes, { length }) => bytes + length, 0));
  let offset = 0;
  for (const part of parts) {
    entry.set(part, offset);
    offset += part.length;
  }
  return entry;
}

const isLogTime = (at: unknown): at is number =>
  typeof at === "number" && Number.isSafeInteger(at) && at >= 0;

/** Decodes a log entry. `bytesMax` is the entry's own limit. Throws TRIAD_FRAME_INVALID. */
export function decodeCommands(
  bytes: Uint8Array,
  bytesMax: number,
): { readonly at: number; readonly commands: readonly Command[] } {
  // The first byte begins the array, and the second is the form.
  const isChecked = bytes[1] === FORMS.checked;
  const parts = isChecked ? unpack(bytes) : unpackChecked(bytes, bytesMax);
  const [form, at, list] = Array.isArray(parts) && parts.length === 3 ? parts : [];
  if (!isChecked && form !== FORMS.asSent && form !== FORMS.routine)
    throw invalid("not a batch of commands");
  if (!isLogTime(at)) throw invalid("bad log time");
  if (!Array.isArray(list) || list.length > ENTRY_COMMANDS_MAX) throw invalid("bad batch");
  return { at, commands: list.map(isChecked ? fromRow : checkCommand) };
}
