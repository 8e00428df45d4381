/** Accounts, a diary of timers, and two agents that use them: one with code, and one with a model. */
import { defineActor, defineAgent, defineTool, NonRetryableError, type Turn } from "triad";
import { z } from "zod";
import { VERSION } from "../teams/settings.ts";
import {
  type AccountState,
  AUDIT,
  type Audit,
  accountStateSchema,
  type Entry,
  entrySchema,
  PLANNED,
  REPEAT_MS,
  REQUEST_TOOL,
  type Request,
  readRing,
  SECRETARY,
  TELLER,
} from "./contract.ts";
import {
  ACCOUNTS,
  accountSchema,
  type Move,
  nameMove,
  quirkSchema,
  safeQuirkSchema,
  type Time,
  timeSchema,
  type Work,
} from "./script.ts";

const EUROS = 7;
const SLEEP_MS = 700;
const TIMER = "alarm";

const order = z.object({ id: z.string(), quirk: quirkSchema });
type Order = z.infer<typeof order>;
const needsApproval = ({ quirk }: Order): boolean => quirk === "needsApproval";

/** Handlers call this after their changes and sends, which a failure must take back. */
async function showQuirk(turn: Turn, quirk: Order["quirk"], other = "a"): Promise<void> {
  if (quirk === "sleeps") await turn.sleep(SLEEP_MS);
  if (quirk === "asks") await turn.ask("Go on?");
  if (quirk === "callsOther") await turn.actor(account, other).read();
  if (quirk === "throwsOnce" && turn.attempt === 1) throw new Error(PLANNED);
  if (quirk === "fails" && turn.attempt === 1) throw new NonRetryableError(PLANNED);
}

const diary = defineActor({
  name: "diary",
  state: z.object({ entries: z.array(entrySchema).default([]) }),
  handlers: (on) => ({
    add: on({ inputSchema: entrySchema, execute: (entry, { state }) => state.entries.push(entry) }),
    read: on({ execute: (_, { state }) => state.entries }),
  }),
});

const note = (turn: Turn, owner: string, event: Entry["event"], id: string): void =>
  turn.actor(diary, "all").send.add({ event, owner, id, task: turn.task });

function changeTimer(turn: Turn, owner: string, id: string, { inMs, repeats }: Time): void {
  note(turn, owner, inMs === undefined ? "clear" : repeats ? "repeat" : "set", id);
  if (inMs === undefined) turn.clearTimer(TIMER);
  else
    turn.setTimer(TIMER, {
      startAt: inMs,
      every: repeats && REPEAT_MS,
      input: `ring ${id}`,
      ...(turn.agent === "account" && { handler: "ring" }),
    });
}

function book(state: AccountState, change: string, count: number, euros: number): void {
  state.changes[change] = (state.changes[change] ?? 0) + count;
  state.balance += count * euros;
  state.versions.push(VERSION);
}

const account = defineActor({
  name: "account",
  state: accountStateSchema,
  handlers: (on) => {
    /** The part of a saga that adds so much to the balance. */
    const createPart = (name: string, euros: number, reserved = 0) =>
      on({
        description: `The ${name} of a saga.`,
        inputSchema: order,
        needsApproval,
        async execute({ id, quirk }, { state, turn }): Promise<void> {
          book(state, `${id} ${name}`, 1, euros);
          state.reserved += reserved;
          await showQuirk(turn, quirk);
        },
        undo({ id }, { state }) {
          book(state, `${id} ${name}`, -1, euros);
          state.reserved -= reserved;
        },
      });
    return {
      withdraw: createPart("withdrawal", -EUROS),
      deposit: createPart("deposit", EUROS),
      reserve: createPart("reservation", -EUROS, EUROS),
      transfer: on({
        description: "Sends money to another account.",
        inputSchema: order.extend({ to: accountSchema, creditQuirk: safeQuirkSchema }),
        needsApproval,
        async execute({ id, to, quirk, creditQuirk }, { state, key, turn }): Promise<void> {
          const credit = { id, from: key, euros: EUROS, quirk: creditQuirk };
          turn.actor(account, to).send.receive(credit);
          state.sent.push({ id, from: key, to, needsApproval: needsApproval(credit) });
          state.balance -= EUROS;
          state.versions.push(VERSION);
          await showQuirk(turn, quirk, to);
        },
      }),
      receive: on({
        inputSchema: order.extend({ from: z.string(), euros: z.number() }),
        needsApproval,
        async execute(message, { state, key, turn }): Promise<void> {
          const { id, from, euros, quirk } = message;
          state.received.push({ id, from, to: key, needsApproval: needsApproval(message) });
          state.balance += euros;
          state.versions.push(VERSION);
          await showQuirk(turn, quirk);
        },
      }),
      alarm: on({
        description: "Sets or clears the account's timer.",
        inputSchema: order.extend(timeSchema.shape),
        needsApproval,
        async execute({ id, quirk, ...time }, { key, turn }): Promise<void> {
          changeTimer(turn, key, id, time);
          await showQuirk(turn, quirk, "b");
        },
      }),
      ring: on({
        inputSchema: z.string(),
        execute: (input, { key, turn }) => note(turn, key, "ring", readRing(input) ?? ""),
      }),
      read: on({ execute: (_, { state }) => state }),
    };
  },
});

const notesSchema = order.extend({ to: accountSchema });

function sendNotes(turn: Turn, { id, to, quirk }: z.infer<typeof notesSchema>): void {
  for (const n of [0, 1, 2]) {
    const message = { id: `${id}/${n}`, from: turn.task, euros: 0 };
    turn.actor(account, to).send.receive({ ...message, ...(n === 1 && { quirk }) });
  }
}

/** They are recorded, so a replay skips their code. */
const recordedTools = {
  notes: defineTool({
    description: "Sends three notes.",
    inputSchema: notesSchema,
    execute: (input, { turn }) => sendNotes(turn, input),
  }),
  timer: defineTool({
    description: "Sets or clears the timer.",
    inputSchema: order.extend(timeSchema.shape),
    execute: ({ id, ...time }, { turn }) => changeTimer(turn, turn.agent, id, time),
  }),
  ring: defineTool({
    description: "Notes that the timer has rung.",
    inputSchema: order,
    execute: ({ id }, { turn }) => note(turn, turn.agent, "ring", id),
  }),
};

async function makeMove(turn: Turn, id: string, move: Move): Promise<unknown> {
  const callTool = (name: "notes" | "timer"): unknown =>
    turn
      .tools(recordedTools)
      [name].execute?.({ id, ...move } as never, { toolCallId: id, messages: [] } as never);
  switch (move.do) {
    case "transfer": {
      const from = turn.actor(account, move.from);
      return (move.isSent ? from.send : from).transfer({ id, ...move });
    }
    case "saga":
      await turn.actor(account, move.from).withdraw({ id });
      return turn.actor(account, move.to).deposit({ id, quirk: move.quirk });
    case "notes":
      return move.inTool ? callTool("notes") : sendNotes(turn, { id, ...move });
    case "timer":
      if (move.of !== undefined) return turn.actor(account, move.of).send.alarm({ id, ...move });
      return move.inTool ? callTool("timer") : changeTimer(turn, TELLER, id, move);
    default:
      return move.do !== "handsOff" && showQuirk(turn, move.do);
  }
}

async function audit(turn: Turn): Promise<Audit> {
  const states = ACCOUNTS.map(async (key) => [key, await turn.actor(account, key).read()] as const);
  const accounts = Object.fromEntries(await Promise.all(states));
  return { accounts, diary: await turn.actor(diary, "all").read() };
}

const teller = defineAgent({
  name: TELLER,
  async step(turn) {
    if (turn.input === AUDIT) return turn.finish({ output: JSON.stringify(await audit(turn)) });
    const ring = readRing(turn.input);
    if (ring !== undefined) {
      note(turn, TELLER, "ring", ring);
      return turn.finish();
    }
    const work: Work = JSON.parse(turn.input);
    for (const [position, move] of [...work.moves.entries()].slice(work.first)) {
      if (move.do === "handsOff")
        return turn.handoff({
          to: TELLER,
          input: JSON.stringify({ ...work, first: position + 1 }),
        });
      await makeMove(turn, nameMove(turn.task, position), move);
    }
    return turn.finish();
  },
});

const secretary = defineAgent({
  name: SECRETARY,
  instructions: "Help.",
  contextTokens: 100_000,
  tools: ({ task, input }) => ({
    [REQUEST_TOOL]: defineTool({
      description: JSON.stringify({ task, input } satisfies Request),
      inputSchema: z.object({}),
      execute: () => "",
    }),
    ...account.toTools(() => "a"),
    ...recordedTools,
  }),
});

export const actorAgents = [account, diary, teller, secretary];
