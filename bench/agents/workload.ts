/**
 * The work that every system does: support chats and a long coding task, generated from a seed. The
 * chats have the sizes of 100 conversations of gpt-4o in tau-bench's airline domain, and none of
 * their words. This file imports only zod, because the peers load a copy of it beside their own
 * packages.
 */
import { z } from "zod";

export interface WorkTool {
  readonly name: string;
  readonly description: string;
  readonly schema: z.ZodObject;
  readonly needsApproval: boolean;
  run(input: Readonly<Record<string, unknown>>): string;
}

export interface WorkAgent {
  readonly instructions: string;
  readonly tools: readonly WorkTool[];
}

/** What the simulated model answers to one request. */
export interface Reply {
  readonly text: string;
  readonly call?: { readonly id: string; readonly name: string; readonly input: object };
}

/** A message of the customer, and the model's replies to it. Each but the last one calls a tool. */
export interface Exchange {
  readonly input: string;
  readonly replies: readonly Reply[];
}

/**
 * Each list has the middles of twenty equally large groups of the recorded values. Texts are in
 * characters.
 */
const SIZES = {
  exchanges: [2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 6, 6, 6, 7, 7, 7, 8, 8, 10, 12],
  calls: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 3, 6],
  input: [20, 38, 46, 54, 60, 65, 70, 75, 83, 89, 94, 101, 109, 116, 124, 133, 141, 155, 172, 212],
  answer: [
    91, 121, 131, 146, 169, 187, 206, 221, 237, 251, 270, 287, 320, 354, 391, 432, 483, 537, 604,
    779,
  ],
  arguments: [26, 27, 27, 27, 27, 27, 27, 28, 28, 31, 32, 49, 56, 56, 61, 184, 198, 245, 342, 462],
  result: [
    0, 2, 5, 19, 71, 316, 610, 629, 631, 634, 689, 697, 710, 744, 764, 801, 838, 905, 947, 1261,
  ],
} as const;
const POLICY_CHARACTERS = 6_155;
const SUPPORT_TOOLS = 13;
/** The characters of a call's arguments beside its note. */
const ARGUMENTS_FRAME = 26;

const WORDS = (
  "the a to of your for is and with can please flight booking seat cabin economy business baggage refund payment certificate passenger " +
  "airport morning evening change cancel confirm insurance member price total return direct number available reservation details"
).split(" ");

/**
 * Returns a function that draws from lists. The same seed gives the same draws (a linear
 * congruential generator).
 */
function drawing(seed: number): <T>(list: readonly T[]) => T {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return <T>(list: readonly T[]): T => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)] as T;
  };
}

function words(seed: number, characters: number): string {
  const draw = drawing(seed);
  let text = "";
  while (text.length < characters)
    text += draw(WORDS) + draw([" ", " ", " ", " ", " ", " ", ", ", ". "]);
  return text.slice(0, Math.max(0, characters));
}

/**
 * The chat with this number. Each input begins with a tag such as `#4.0`, by which the simulated
 * model finds its replies.
 */
export function chatOf(chat: number): readonly Exchange[] {
  const draw = drawing(chat);
  const toolNumbers = Array.from({ length: SUPPORT_TOOLS }, (_, n) => n);
  return Array.from({ length: draw(SIZES.exchanges) }, (_, exchange) => {
    const seed = chat * 1_000 + exchange * 10;
    const calls = Array.from({ length: draw(SIZES.calls) }, (_, n): Reply => {
      const input = {
        record: (seed + n) * 20 + draw([...SIZES.result.keys()]),
        note: words(seed + n, draw(SIZES.arguments) - ARGUMENTS_FRAME),
      };
      return {
        text: "",
        call: { id: `call_${seed + n}`, name: `booking_action_${draw(toolNumbers)}`, input },
      };
    });
    const answer = { text: `${words(seed + 8, draw(SIZES.answer) - 1)}.` };
    return {
      input: `#${chat}.${exchange} ${words(seed + 9, draw(SIZES.input))}`,
      replies: [...calls, answer],
    };
  });
}

/**
 * Every result of a tool begins with this and a number. So the simulated model can tell it from an
 * error.
 */
export const RESULT_MARK = "result ";

const detail = (what: string): z.ZodOptional<z.ZodString> =>
  z.string().describe(`The ${what}, in the form that the booking system uses.`).optional();

function supportTool(n: number): WorkTool {
  const legs = z
    .array(z.object({ flight: detail("number of the flight"), date: detail("day of the flight") }))
    .optional();
  return {
    name: `booking_action_${n}`,
    description: words(n, 80),
    schema: z.object({
      record: z.number(),
      note: detail("reason"),
      ...(n % 4 === 0 && { legs, payment: detail("means of payment") }),
    }),
    needsApproval: false,
    run: ({ record }) =>
      `${RESULT_MARK}${record} ${words(Number(record), SIZES.result[Number(record) % SIZES.result.length] ?? 0)}`,
  };
}

const FILE_CHARACTERS = 4_000;
const LARGE_FILE_CHARACTERS = 100_000;
const LARGE_FILE_EVERY = 25;
const APPROVAL_EVERY = 50;
let code: string | undefined;

/**
 * A part of a generated program. The program is made once, so that the tool itself costs next to
 * nothing.
 */
function fileOf(round: number): string {
  const draw = drawing(0);
  code ??= Array.from(
    { length: 3_000 },
    (_, n) =>
      `// ${words(n, 50)}\nexport const ${draw(WORDS)}_${n} = (${draw(WORDS)}) => load("${draw(WORDS)}", ${n % 89});\n`,
  ).join("");
  const from = (round * 7_919) % (code.length - LARGE_FILE_CHARACTERS);
  return code.slice(
    from,
    from + (round % LARGE_FILE_EVERY === 12 ? LARGE_FILE_CHARACTERS : FILE_CHARACTERS),
  );
}

/** The model's reply that begins this round of the long task. The first round is 1. */
export function roundOf(round: number): Reply {
  const name = round % APPROVAL_EVERY === 0 ? "release" : "open_file";
  return { text: `${words(round, 74)}.`, call: { id: `call_${round}`, name, input: { round } } };
}

const byRound = z.object({ round: z.number() });

export const AGENTS: Readonly<Record<"support" | "coder", WorkAgent>> = {
  support: {
    instructions: words(-1, POLICY_CHARACTERS),
    tools: Array.from({ length: SUPPORT_TOOLS }, (_, n) => supportTool(n)),
  },
  coder: {
    instructions: "Change the program until its tests pass.",
    tools: [
      {
        name: "open_file",
        description: "Returns the text of a file.",
        schema: byRound,
        needsApproval: false,
        run: ({ round }) => `${RESULT_MARK}${round}\n${fileOf(Number(round))}`,
      },
      {
        name: "release",
        description: "Releases the program.",
        schema: byRound,
        needsApproval: true,
        run: ({ round }) => `${RESULT_MARK}${round} is released`,
      },
    ],
  },
};
