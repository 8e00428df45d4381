/**
 * Decodes at least 100,000 random and mutated frames. Each must give a typed error or a valid
 * message: no other error, no field of a wrong type, no polluted prototype, and no more memory than
 * the frame justifies. SEED=7 tries other frames.
 */

import { deepStrictEqual } from "node:assert";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TriadError } from "../src/errors.ts";
import { ENTRY_BYTES_MAX } from "../src/limits.ts";
import { decodeMessage, encodeMessage } from "../src/wire/codec.ts";
import {
  decodeCommands,
  encodeLoggedCommand,
  joinLoggedCommands,
  prepareForLog,
} from "../src/wire/log-entries.ts";
import { command, message } from "./arbitraries.ts";
import { damaged, liars, randomBytes, randomFrom } from "./fuzz-frames.ts";
import { isPlain, shapeOf } from "./shape.ts";
import { encodeCommands } from "./unchecked-entry.ts";

const seed = Number(process.env["SEED"] ?? 1);
const RANDOM_FRAMES = 40_000;
const DAMAGED_MESSAGES = 60_000;
const DAMAGED_ENTRIES = 20_000;

const messages = fc.sample(message, { seed, numRuns: 4000 });
const commands = fc.sample(command, { seed, numRuns: 2000 });
const frames = messages
  .slice(0, 600)
  .map((of, i) =>
    encodeMessage(of, i % 2 === 0 ? {} : { id: `m${i}`, causation: "m0", deadlineAt: i }),
  );
const entries = commands.slice(0, 300).map((of, i) => encodeCommands(i, [of]));

/** All fields and types that occur in valid messages and commands. */
const known = new Set<string>();
for (const of of messages) shapeOf(of, "", known);
for (const of of commands) shapeOf(of, "", known);

const prototypeNames = JSON.stringify(
  [Object.prototype, Array.prototype, Uint8Array.prototype].map((of) =>
    Reflect.ownKeys(of).map(String),
  ),
);

/**
 * Decodes a hostile frame. Returns true if it was accepted. Its content must then look like that of
 * a valid message.
 */
function survives(
  bytes: Uint8Array,
  decode: (bytes: Uint8Array) => unknown,
  what: string,
): boolean {
  const context = `seed ${seed}, ${what}, frame ${Buffer.from(bytes).toString("hex").slice(0, 4000)}`;
  let value: unknown;
  try {
    value = decode(bytes);
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_FRAME_INVALID") return false;
    throw new Error(`not a typed rejection: ${context}`, { cause: error });
  }
  if (!isPlain(value)) throw new Error(`no plain value: ${context}`);
  const shape = new Set<string>();
  shapeOf(value, "", shape);
  for (const line of shape)
    if (!known.has(line))
      throw new Error(`a shape that no valid message has, "${line}": ${context}`);
  return true;
}

/** The leader checks a proposed command, and then applies exactly what its followers decode. */
function passLeader(proposed: unknown): unknown {
  const prepared = prepareForLog(proposed);
  const entry = joinLoggedCommands(1, [encodeLoggedCommand(prepared, 11)], 11);
  deepStrictEqual(decodeCommands(entry, ENTRY_BYTES_MAX).commands, [prepared]);
  return prepared;
}

function messageIn(bytes: Uint8Array): unknown {
  const { message } = decodeMessage(bytes);
  return message.kind === "propose"
    ? { ...message, commands: message.commands.map(passLeader) }
    : message;
}
const commandIn = (bytes: Uint8Array): unknown =>
  decodeCommands(bytes, ENTRY_BYTES_MAX).commands[0] ?? { type: "Tick" };

describe(`decoding hostile frames (seed ${seed})`, () => {
  it(`gives a typed error or a valid message for ${RANDOM_FRAMES} frames of random bytes`, () => {
    const random = randomFrom(seed);
    for (let i = 0; i < RANDOM_FRAMES; i++)
      survives(randomBytes(random), messageIn, `random frame ${i}`);
  });

  it(`gives a typed error or a valid message for ${DAMAGED_MESSAGES} damaged messages`, () => {
    const random = randomFrom(seed + 1);
    let accepted = 0;
    for (let i = 0; i < DAMAGED_MESSAGES; i++) {
      const bytes = damaged(
        frames[random() % frames.length]!,
        frames[random() % frames.length]!,
        random,
      );
      if (survives(bytes, messageIn, `damaged message ${i}`)) accepted++;
    }
    // Some frames must be accepted (a changed digit or letter). Otherwise the damage is too great
    // to reach the schemas.
    expect(accepted).toBeGreaterThan(DAMAGED_MESSAGES / 1000);
  });

  it(`gives a typed error or a valid command for ${DAMAGED_ENTRIES} damaged log entries`, () => {
    const random = randomFrom(seed + 2);
    for (let i = 0; i < DAMAGED_ENTRIES; i++) {
      const bytes = damaged(
        entries[random() % entries.length]!,
        entries[random() % entries.length]!,
        random,
      );
      // The form 3 says that the leader has checked the entry. Only checksums protect that.
      if (bytes[1] !== 3) survives(bytes, commandIn, `damaged entry ${i}`);
    }
  });

  it(`gives a typed error or a command that followers can read for ${DAMAGED_ENTRIES} damaged proposals`, () => {
    const random = randomFrom(seed + 3);
    const proposals = commands.map((one) =>
      encodeMessage({ kind: "propose", from: "w1", commands: [one] }),
    );
    const draw = (): Uint8Array => proposals[random() % proposals.length]!;
    let accepted = 0;
    for (let i = 0; i < DAMAGED_ENTRIES; i++) {
      const read = (bytes: Uint8Array): unknown => {
        const message = messageIn(bytes) as { readonly commands?: readonly unknown[] };
        return message.commands?.[0] ?? message;
      };
      if (survives(damaged(draw(), draw(), random), read, `damaged proposal ${i}`)) accepted++;
    }
    expect(accepted).toBeGreaterThan(DAMAGED_ENTRIES / 1000);
  });

  it("gives a typed error or a valid message for frames that claim a wrong length", () => {
    for (const frame of frames.slice(0, 20))
      for (const bytes of liars(frame)) survives(bytes, messageIn, "a lying frame");
  });

  it("changes no prototype", () => {
    expect(
      JSON.stringify(
        [Object.prototype, Array.prototype, Uint8Array.prototype].map((of) =>
          Reflect.ownKeys(of).map(String),
        ),
      ),
    ).toBe(prototypeNames);
    expect(({} as Record<string, unknown>)["polluted"]).toBeUndefined();
  });
});

describe("hostile frames of full size", () => {
  it("are refused quickly and with little memory", () => {
    // A separate process, because other tests would disturb the measurement. If it exceeds its heap
    // limit, it dies.
    const run = spawnSync(
      process.execPath,
      ["--max-old-space-size=32", join(import.meta.dirname, "fixtures/frugal-decode.ts")],
      {
        encoding: "utf8",
      },
    );
    expect(run.stderr).toBe("");
    expect(run.status).toBe(0);
    const refusals = JSON.parse(run.stdout) as {
      readonly what: string;
      readonly code: string;
      readonly ms: number;
    }[];
    expect(refusals.length).toBeGreaterThanOrEqual(8);
    for (const { what, code, ms } of refusals) {
      expect(code, what).toBe("TRIAD_FRAME_INVALID");
      // Workers count as lost after two seconds, so no frame may block an event loop for long.
      expect(ms, what).toBeLessThan(1000);
    }
  });
});
