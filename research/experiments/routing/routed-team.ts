/**
 * A whole team behind the public `testConversation`: its router, its routing agent and its models.
 */
import { defineTeam, type StepAgentOptions, type TeamOptions } from "@triad/agent-worker";
import {
  type MessageOptions,
  type TestConversation,
  testConversation,
} from "@triad/agent-worker/testing";
import { agentOf, type Sentence, type Trial } from "./cases.ts";

export type EmbeddingModel = NonNullable<TeamOptions["embedding"]>["model"];

export interface Helpers {
  readonly embedding?: EmbeddingModel | undefined;
  /** Answers the prompts of the routing model. */
  readonly choose?: (prompt: string) => Promise<string>;
  /** 0: the first choice always stands. */
  readonly minConfidence?: number;
}

const FALLBACK = "person";
const EMBED_WITHIN_MS = 30_000;

export class RoutedTeam {
  private readonly chat: TestConversation;

  constructor(agents: readonly StepAgentOptions[], helpers: Helpers) {
    const { embedding, choose, ...routing } = helpers;
    const team = defineTeam({
      name: "routed",
      agents: [...agents, agentOf(FALLBACK, "")],
      routing: { ...routing, fallback: FALLBACK, ...(choose && { model: "chooser" }) },
      ...(embedding && { embedding: { model: embedding, withinMs: EMBED_WITHIN_MS } }),
    });
    this.chat = testConversation(team, choose && { model: ({ prompt }) => choose(prompt) });
  }

  /** Sends the sentence in a new conversation. Returns its agent, or undefined for the fallback. */
  async send({ text, before }: Sentence, options?: MessageOptions): Promise<string | undefined> {
    const { chat } = this;
    chat.beginAnother();
    if (before !== undefined) await chat.say(before.text, { to: before.agent });
    const { agent, error } = await chat.say(text, options);
    // The product goes on without a model that fails. A measurement must not.
    const problem = error?.message ?? chat.warnings[0];
    if (problem !== undefined) throw new Error(problem);
    return agent === FALLBACK ? undefined : agent;
  }

  async teach(
    { by, sentences, wrongEvery }: NonNullable<Trial["taught"]>,
    options?: MessageOptions,
  ): Promise<void> {
    for (const [i, sentence] of sentences.entries()) {
      const isRight = (await this.send(sentence, options)) === sentence.agent;
      const isFlipped = wrongEvery !== undefined && i % wrongEvery === 0;
      const quality = Number(isRight !== isFlipped);
      this.chat.feedback(by === "agent" ? { agent: sentence.agent! } : { quality });
    }
  }
}
