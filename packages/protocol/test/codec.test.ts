/**
 * The codec with valid frames, and with frames that have one mistake. Each kind of message comes
 * back as it was sent, and each mistake is refused. codec-fuzz.test.ts tests random and mutated
 * bytes.
 */
import fc from "fast-check";
import { Packr, unpack } from "msgpackr";
import { describe, expect, it } from "vitest";
import type { Command, CommandType } from "../src/commands/commands.ts";
import { TriadError } from "../src/errors.ts";
import {
  ENTRY_BYTES_MAX,
  ENTRY_COMMANDS_MAX,
  FRAME_BYTES_MAX,
  FRAME_CONTAINERS_MAX,
  FRAME_DEPTH_MAX,
  INLINE_BODY_BYTES_MAX,
} from "../src/limits.ts";
import { ROUTING_DIM } from "../src/team/triple.ts";
import {
  decodeDispatchBody,
  decodeMessage,
  ENVELOPE_VERSION,
  encodeDispatchBody,
  encodeMessage,
} from "../src/wire/codec.ts";
import {
  checkCommand,
  decodeCommands,
  encodeLoggedCommand,
  joinLoggedCommands,
  prepareForLog,
} from "../src/wire/log-entries.ts";
import type { Heartbeat, MessageKind } from "../src/wire/messages.ts";
import {
  command,
  commandByType,
  dispatchBody,
  message,
  messageByKind,
  text,
} from "./arbitraries.ts";
import { encodeCommands } from "./unchecked-entry.ts";

const plain = new Packr({ useRecords: false, variableMapSize: true });
const frame = (body: unknown): Uint8Array => plain.pack([ENVELOPE_VERSION, "", null, null, body]);

/** The code of the error that a call throws. */
function codeOf(call: () => unknown): string {
  try {
    call();
  } catch (error) {
    if (error instanceof TriadError) return error.code;
    throw error;
  }
  return "none";
}

const heartbeat: Heartbeat = {
  kind: "heartbeat",
  worker: "w1",
  bootId: "b-1",
  token: 1,
  echoTerm: 2,
  echoNo: 3,
  fences: [256, 512],
  threads: 2,
  inFlight: 1,
  lagMs: 0.5,
};
const openTask: Command = {
  type: "OpenTask",
  task: "t-1",
  conversation: "c-1",
  requestDigest: "d",
  input: "hello",
  observations: [],
  strategy: { kind: "single" },
  facts: {},
  maxTransitions: 64,
  assign: [],
};

describe("messages", () => {
  it.each(Object.keys(messageByKind) as MessageKind[])(
    "of kind %s are decoded as they were sent",
    (kind) => {
      fc.assert(
        fc.property(messageByKind[kind], (sent) => {
          const { id, message } = decodeMessage(encodeMessage(sent));
          // The leader's queue checks proposed commands.
          const commands = message.kind === "propose" && {
            commands: message.commands.map(checkCommand),
          };
          expect({ id, message: { ...message, ...commands } }).toEqual({ id: "", message: sent });
        }),
      );
    },
  );

  it("can have an id, a causation and a deadline", () => {
    const header = fc.record(
      { id: text(60), causation: text(60), deadlineAt: fc.maxSafeNat() },
      { requiredKeys: ["id"] },
    );
    fc.assert(
      fc.property(message, header, (sent, envelope) => {
        expect(decodeMessage(encodeMessage(sent, envelope))).toEqual({
          ...envelope,
          message: sent,
        });
      }),
    );
  });

  it("can be decoded from the middle of a larger buffer", () => {
    const bytes = encodeMessage(heartbeat);
    const larger = new Uint8Array(bytes.length + 7).fill(0xc1);
    larger.set(bytes, 3);
    expect(decodeMessage(larger.subarray(3, 3 + bytes.length)).message).toEqual(heartbeat);
  });

  it("may have unknown fields, which are removed", () => {
    expect(decodeMessage(frame({ ...heartbeat, later: { any: 1 } })).message).toEqual(heartbeat);
  });

  it("are refused above the frame limit", () => {
    const events = Array.from({ length: 9 }, (_, i) => ({
      seq: i + 1,
      prev: "",
      id: "",
      type: "step" as const,
      at: 0,
      task: "t",
      step: 1,
      by: "a",
      text: "x".repeat(INLINE_BODY_BYTES_MAX),
      facts: {},
    }));
    expect(codeOf(() => encodeMessage({ kind: "transcript", events }))).toBe(
      "TRIAD_FRAME_TOO_LARGE",
    );
    expect(
      decodeMessage(encodeMessage({ kind: "transcript", events: events.slice(0, 7) })).message,
    ).toEqual({
      kind: "transcript",
      events: events.slice(0, 7),
    });
  });
});

describe("the body of a dispatch", () => {
  it("is decoded as it was sent", () => {
    fc.assert(
      fc.property(dispatchBody, (sent) => {
        expect(decodeDispatchBody(encodeDispatchBody(sent))).toEqual(sent);
      }),
    );
  });

  it("is refused if one of its fields is invalid", () => {
    fc.assert(
      fc.property(
        dispatchBody,
        fc.constantFrom("input", "since", "facts", "events", "root", "context", "ensemble"),
        (sent, field) => {
          expect(
            codeOf(() => decodeDispatchBody(encodeDispatchBody({ ...sent, [field]: -1 }))),
          ).toBe("TRIAD_FRAME_INVALID");
        },
      ),
    );
    expect(codeOf(() => decodeDispatchBody(new Uint8Array([0xc1])))).toBe("TRIAD_FRAME_INVALID");
  });
});

describe("commands", () => {
  it.each(Object.keys(commandByType) as CommandType[])(
    "of type %s are decoded as they were written",
    (type) => {
      fc.assert(
        fc.property(
          fc.array(commandByType[type] as fc.Arbitrary<Command>, { maxLength: 3 }),
          fc.maxSafeNat(),
          (commands, at) => {
            expect(decodeCommands(encodeCommands(at, commands), ENTRY_BYTES_MAX * 4)).toEqual({
              at,
              commands,
            });
            for (const level of [10, 11]) {
              const parts = commands.map((one) => encodeLoggedCommand(prepareForLog(one), level));
              const entry = joinLoggedCommands(at, parts, level);
              expect(decodeCommands(entry, ENTRY_BYTES_MAX * 4)).toEqual({ at, commands });
            }
          },
        ),
        { numRuns: 50 },
      );
    },
  );

  it("are logged in the form of 1.1.0 until level 11, and calls then without field names", () => {
    const address = { task: "t", step: 1, member: 0, fence: 256, n: 2 };
    const intent = {
      ...address,
      name: "pay",
      inputDigest: "d",
      onDoubt: "ask",
      undo: true,
    } as const;
    const done = { ...address, outcome: { kind: "returned", value: "7" }, seq: 3 } as const;
    const commands: Command[] = [
      { type: "EffectIntended", ...intent },
      { type: "EffectDone", ...done },
    ];
    const read = (level: number): unknown =>
      unpack(
        joinLoggedCommands(
          5,
          commands.map((one) => encodeLoggedCommand(one, level)),
          level,
        ),
      );
    expect(read(10)).toEqual([1, 5, commands]);
    expect(read(11)).toEqual([
      3,
      5,
      [
        [
          0,
          "t",
          1,
          0,
          256,
          2,
          "pay",
          null,
          "d",
          "ask",
          null,
          null,
          null,
          null,
          null,
          { undo: true },
        ],
        [1, "t", 1, 0, 256, 2, done.outcome, null, 3, null],
      ],
    ]);
  });

  it("are refused above the limits of a log entry", () => {
    const many = encodeCommands(
      1,
      Array.from({ length: ENTRY_COMMANDS_MAX + 1 }, (): Command => ({ type: "Tick" })),
    );
    expect(codeOf(() => decodeCommands(many, ENTRY_BYTES_MAX))).toBe("TRIAD_FRAME_INVALID");
    const bytes = encodeCommands(1, [openTask]);
    expect(decodeCommands(bytes, bytes.length).commands).toEqual([openTask]);
    expect(codeOf(() => decodeCommands(bytes, bytes.length - 1))).toBe("TRIAD_FRAME_INVALID");
  });

  it("pass checkCommand unchanged, but without unknown fields", () => {
    fc.assert(
      fc.property(command, (of) => {
        expect(checkCommand({ ...of, later: 1 })).toEqual(of);
      }),
    );
    expect(codeOf(() => checkCommand({ type: "Unknown" }))).toBe("TRIAD_FRAME_INVALID");
  });
});

describe("a frame is refused for", () => {
  it.each<[string, unknown]>([
    ["no envelope", heartbeat],
    ["another version", [ENVELOPE_VERSION + 1, "", null, null, heartbeat]],
    ["a version of another type", ["1", "", null, null, heartbeat]],
    ["a missing field", [ENVELOPE_VERSION, "", null, heartbeat]],
    ["an additional field", [ENVELOPE_VERSION, "", null, null, heartbeat, 1]],
    ["an id that is not text", [ENVELOPE_VERSION, 7, null, null, heartbeat]],
    ["an id that is too long", [ENVELOPE_VERSION, "x".repeat(129), null, null, heartbeat]],
    ["a causation of another type", [ENVELOPE_VERSION, "", 7, null, heartbeat]],
    ["a negative deadline", [ENVELOPE_VERSION, "", null, -1, heartbeat]],
    ["a deadline in fractions", [ENVELOPE_VERSION, "", null, 1.5, heartbeat]],
  ])("an invalid envelope: %s", (_what, parts) => {
    expect(codeOf(() => decodeMessage(plain.pack(parts)))).toBe("TRIAD_FRAME_INVALID");
  });

  it.each<[string, object]>([
    ["an unknown kind", { kind: "heartbeats" }],
    ["a kind of another type", { kind: 7 }],
    ["a name with a wildcard", { worker: "w.*" }],
    ["a name that is too long", { worker: "w".repeat(65) }],
    ["a number as text", { token: "1" }],
    ["a negative number", { token: -1 }],
    ["a fraction", { token: 1.5 }],
    ["a number beyond 2^53", { token: 2 ** 60 }],
    ["NaN", { lagMs: Number.NaN }],
    ["an infinity", { lagMs: Number.POSITIVE_INFINITY }],
    ["a list of another type", { fences: ["256"] }],
    ["an object as list", { fences: { length: 1 } }],
    ["null", { fences: null }],
    ["a list that is too long", { fences: new Array(65_537).fill(0) }],
  ])("an invalid message: %s", (_what, wrong) => {
    expect(codeOf(() => decodeMessage(frame({ ...heartbeat, ...wrong })))).toBe(
      "TRIAD_FRAME_INVALID",
    );
  });

  it.each(Object.keys(heartbeat))("a message without %s", (field) => {
    expect(
      codeOf(() =>
        decodeMessage(
          frame(Object.fromEntries(Object.entries(heartbeat).filter(([name]) => name !== field))),
        ),
      ),
    ).toBe("TRIAD_FRAME_INVALID");
  });

  it.each<[string, object]>([
    ["an input above the inline limit", { input: "x".repeat(INLINE_BODY_BYTES_MAX + 1) }],
    ["a vector of another length", { embedding: new Uint8Array(ROUTING_DIM - 1) }],
    ["a vector as list", { embedding: new Array(ROUTING_DIM).fill(0) }],
    ["a weight below zero", { requires: { hotels: -1 } }],
    ["a weight that is text", { requires: { hotels: "1" } }],
    ["requirements as list", { requires: [1] }],
    ["an unknown strategy", { strategy: { kind: "all" } }],
    [
      "an ensemble without agents",
      { strategy: { kind: "ensemble", agents: 0, aggregate: "first" } },
    ],
    ["facts as list", { facts: [] }],
    ["facts as text", { facts: "{}" }],
    ["a fact without a name", { facts: { "": 1 } }],
    ["a fact name that is too long", { facts: { ["x".repeat(129)]: 1 } }],
    ["a fact that is not JSON", { facts: { a: new Uint8Array(1) } }],
    ["a fact that is NaN", { facts: { a: Number.NaN } }],
    [
      "too many facts",
      { facts: Object.fromEntries(Array.from({ length: 1025 }, (_, i) => [`f${i}`, 1])) },
    ],
    ["too many hand-offs", { maxTransitions: 1e9 }],
    ["null for an optional field", { key: null }],
    ["an id that leads out of a path", { task: "../t" }],
    [
      "an assignment without its routing",
      {
        assign: [
          { task: "t", step: 1, member: 0, agent: "a", worker: "w", workerToken: 1, requires: {} },
        ],
      },
    ],
  ])("an invalid command: %s", (_what, wrong) => {
    expect(codeOf(() => checkCommand({ ...openTask, ...wrong }))).toBe("TRIAD_FRAME_INVALID");
    expect(
      codeOf(() =>
        decodeCommands(
          plain.pack([ENVELOPE_VERSION, 1, [{ ...openTask, ...wrong }]]),
          FRAME_BYTES_MAX,
        ),
      ),
    ).toBe("TRIAD_FRAME_INVALID");
  });

  it("too many levels or too many containers", () => {
    const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
    const details = (value: unknown): unknown => ({
      kind: "proposed",
      results: [{ outcome: "ok", details: value }],
    });
    expect(codeOf(() => decodeMessage(frame(details(nested(FRAME_DEPTH_MAX + 1)))))).toBe(
      "TRIAD_FRAME_INVALID",
    );
    expect(codeOf(() => decodeMessage(frame(details(nested(FRAME_DEPTH_MAX - 10)))))).toBe("none");
    expect(
      codeOf(() => decodeMessage(frame(details(new Array(FRAME_CONTAINERS_MAX).fill([]))))),
    ).toBe("TRIAD_FRAME_INVALID");
  });
});
