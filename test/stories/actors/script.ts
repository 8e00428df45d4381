/**
 * The part of a story that has actors and timers. It is drawn from a random stream of its own, so a
 * change of this file leaves the other parts of all stories as they are.
 */
import { SeededRandom } from "@triad/testkit";
import { z } from "zod";

export const ACCOUNTS = ["a", "b", "c"] as const;
export const OPENING_BALANCE = 1_000;

/** What a handler does besides its work. With `fails`, only an operator's retry succeeds. */
const QUIRKS = ["sleeps", "asks", "needsApproval", "throwsOnce", "fails", "callsOther"] as const;
/** These never lose a message, if each approval gets a yes. */
const SAFE_QUIRKS = ["sleeps", "asks", "needsApproval", "throwsOnce"] as const;

const flag = z.literal(true).optional();
export const accountSchema = z.enum(ACCOUNTS);
export const quirkSchema = z.enum(QUIRKS).optional();
export const safeQuirkSchema = z.enum(SAFE_QUIRKS).optional();

/** Without `inMs`, the timer is cleared. */
export const timeSchema = z.object({ inMs: z.number().optional(), repeats: flag });
export type Time = z.infer<typeof timeSchema>;

const moveSchema = z.discriminatedUnion("do", [
  // One account debits itself, and sends the credit to another.
  z.strictObject({
    do: z.literal("transfer"),
    from: accountSchema,
    to: accountSchema,
    isSent: flag,
    quirk: quirkSchema,
    creditQuirk: safeQuirkSchema,
  }),
  // Code calls two handlers with `undo`. A model calls one, which reserves the money.
  z.strictObject({
    do: z.literal("saga"),
    from: accountSchema,
    to: accountSchema,
    quirk: quirkSchema,
  }),
  // Three sends to one account. The second has the quirk.
  z.strictObject({
    do: z.literal("notes"),
    to: accountSchema,
    inTool: flag,
    quirk: safeQuirkSchema,
  }),
  // The timer of the conversation, or of the account `of`.
  z.strictObject({
    do: z.literal("timer"),
    of: accountSchema.optional(),
    inTool: flag,
    quirk: quirkSchema,
    ...timeSchema.shape,
  }),
  // A model leaves these out.
  z.strictObject({ do: z.enum(["sleeps", "asks", "throwsOnce", "fails", "handsOff"]) }),
]);
export type Move = z.infer<typeof moveSchema>;

/** An action comes after its pause, whatever is running then. */
const common = { pauseMs: z.number().optional(), which: z.number().optional() };

export const actorActionSchema = z.union([
  // Code does a `submit`, and a model does the messages of the stored chat.
  z.strictObject({
    do: z.enum(["submit", "say", "edit"]),
    id: z.string(),
    moves: z.array(moveSchema),
    /** It goes to a second conversation, which `forget` deletes. */
    isElsewhere: flag,
    ...common,
  }),
  z.strictObject({
    do: z.enum(["answer", "deny", "cancel", "retry", "forget", "stop", "regenerate", "reload"]),
    ...common,
  }),
  // The story's disruption happens here, if it has one.
  z.strictObject({ do: z.literal("disrupt"), ...common }),
]);
export type ActorAction = z.infer<typeof actorActionSchema>;

/** The input of a task. Each move is named by its task and its position. */
export interface Work {
  readonly id: string;
  readonly moves: readonly Move[];
  /** After a hand-off: the position of the next move. */
  readonly first?: number;
}

export const nameMove = (task: string, position: number): string => `${task}/${position}`;

const SHARE = 1 / 6;
/** Keeps this stream apart from that of the story's other parts. */
const STREAM = 0x5eed_ac70;
const PAUSES_MS = [0, 0, 5, 20, 60, 150, 400, 1_000, 2_500];
const TIMERS_MS = [0, 100, 500, 1_500, 4_000];

/** Undefined for most seeds. */
export function generateActorActions(seed: number): readonly ActorAction[] | undefined {
  const random = new SeededRandom(seed ^ STREAM);
  if (!random.chance(SHARE)) return undefined;
  const chatShare = random.pick([0, 0.5, 1]);
  const actions = Array.from({ length: random.integer(4, 10) }, (_, n) => ({
    ...createAction(random, n, random.chance(chatShare)),
    pauseMs: random.pick(PAUSES_MS),
  }));
  const disruption = { do: "disrupt", pauseMs: random.integer(0, 300) } as const;
  return actions.toSpliced(random.integer(1, actions.length), 0, disruption);
}

const flip = (random: SeededRandom, chance: number): true | undefined =>
  random.chance(chance) || undefined;

function createAction(random: SeededRandom, n: number, isInChat: boolean): ActorAction {
  const which = random.integer(0, 2);
  if (n > 0 && random.chance(0.5)) {
    const kinds = isInChat
      ? (["stop", "stop", "regenerate", "regenerate", "reload", "answer"] as const)
      : (["cancel", "cancel", "retry", "retry", "answer", "deny", "forget"] as const);
    return { do: random.pick(kinds), which };
  }
  const id = `job${100 + n}`;
  const moves = Array.from({ length: random.integer(1, 3) }, () => createMove(random));
  if (isInChat) return { do: n > 0 && random.chance(0.3) ? "edit" : "say", id, moves, which };

  const setsTimer = moves.some((move) => move.do === "timer" && move.of === undefined);
  const ending = (["sleeps", "asks", "throwsOnce", "fails"] as const).filter(() =>
    random.chance(0.25),
  );
  // An undo takes back the timer of a committed step, but not the send that tells the diary of it.
  if (!(setsTimer && moves.some((move) => move.do === "saga")) && random.chance(0.3))
    moves.splice(random.integer(1, moves.length), 0, { do: "handsOff" });
  moves.push(...ending.map((kind) => ({ do: kind })));
  return { do: "submit", id, moves, isElsewhere: flip(random, setsTimer ? 0 : 0.5) };
}

function createMove(random: SeededRandom): Move {
  const [from, to] = [random.pick(ACCOUNTS), random.pick(ACCOUNTS)];
  const quirk = flip(random, 0.4) && random.pick(QUIRKS);
  const safeQuirk = flip(random, 0.4) && random.pick(SAFE_QUIRKS);
  const half = flip(random, 0.5);
  switch (random.pick(["transfer", "saga", "notes", "timer", "timer"] as const)) {
    case "transfer":
      return { do: "transfer", from, to, isSent: half, quirk, creditQuirk: safeQuirk };
    case "saga":
      return { do: "saga", from, to, quirk };
    case "notes":
      return { do: "notes", to, inTool: half, quirk: safeQuirk };
    case "timer": {
      const time = flip(random, 0.85) && {
        inMs: random.pick(TIMERS_MS),
        repeats: flip(random, 0.25),
      };
      return {
        do: "timer",
        ...time,
        ...(random.chance(0.4) ? { of: "a", quirk } : { inTool: half }),
      };
    }
  }
}
