/** A team whose outputs are too large for the log. The input contains the order as JSON. */
import { createHash } from "node:crypto";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { largeText } from "../support/large-text.ts";

export interface LargeOrder {
  readonly seed: string;
  readonly bytes: number;
  /** Hands on to the reader instead of finishing. */
  readonly toReader?: boolean;
}

const prompt = { template: "{{input:text:required}}\n{{transcript:text}}", version: 1 };
const orderOf = (turn: Turn): LargeOrder => JSON.parse(turn.input) as LargeOrder;

const author: StepAgentOptions = defineAgent({
  name: "author",
  prompt,
  capabilities: { writing: 0.9 },
  step(turn): StepResult {
    const { seed, bytes, toReader = false } = orderOf(turn);
    const output = largeText(seed, bytes);
    return toReader ? turn.handoff({ to: "reader", output }) : turn.finish({ output });
  },
});

/**
 * Returns what it can see of the previous output: the transcript's beginning, the full text from
 * `read` and from `recall`, and the prompt's length.
 */
const reader: StepAgentOptions = defineAgent({
  name: "reader",
  prompt,
  capabilities: { reading: 0.9 },
  async step(turn): Promise<StepResult> {
    const event = turn.transcript.findLast(({ by }) => by === "author");
    if (event === undefined) return turn.finish({ output: "nothing" });

    const recalled = (await turn.recall("line 7 grüße")).find(
      ({ event: { seq } }) => seq === event.seq,
    );
    const prompted = turn.prompt().length;
    return turn.finish({
      output: JSON.stringify({
        shown: event.text.length,
        read: sha256(await turn.read(event)),
        recalled: sha256(recalled?.event.text ?? ""),
        prompted,
      }),
    });
  },
});

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** Answers with the digests of its input and of the earlier messages. */
const echo: StepAgentOptions = defineAgent({
  name: "echo",
  prompt,
  async step(turn): Promise<StepResult> {
    const texts = await Promise.all(turn.transcript.slice(0, -1).map((event) => turn.read(event)));
    return turn.finish({ output: [...texts, turn.input].map(sha256).join(" ") });
  },
});

/** Asks its input as a question, waits for a signal, and answers with the digests of all three. */
const asker: StepAgentOptions = defineAgent({
  name: "asker",
  prompt,
  async step(turn): Promise<StepResult> {
    const answer = await turn.ask(turn.input);
    const data = await turn.waitFor(turn.task);
    return turn.finish({ output: [turn.input, answer, data].map(String).map(sha256).join(" ") });
  },
});

const voter = (name: string, seed: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt,
    capabilities: { voting: 0.9 },
    step: (turn) => turn.finish({ output: largeText(seed, orderOf(turn).bytes) }),
  });

const team: TeamDefinition = defineTeam({
  name: "large",
  agents: [
    author,
    reader,
    echo,
    asker,
    voter("voter-a", "left"),
    voter("voter-b", "right"),
    voter("voter-c", "right"),
  ],
});
export default team;
