/**
 * Compares a text with other texts by using the team's embedding model. The comparison is one
 * recorded call with a timeout. If it fails, the caller falls back on the built-in vectors.
 */
import { messageOf, quantiseScaled } from "@triad/protocol";
import { gistOf } from "@triad/protocol/meaning";
import type { AgentDefinition } from "../authoring/define.ts";
import { getModelLabel } from "../authoring/models/model-label.ts";
import { computeTokenCost } from "../authoring/models/price.ts";
import type { ByVectors, VectorOf } from "../authoring/routing/vector-types.ts";
import { wholeCharacters } from "../core/index.ts";
import { RequestWatch } from "../effects/observe/request-watch.ts";
import { journalOfRunningCall } from "../effects/running-call.ts";
import type { Embed, Model } from "../model.ts";
import { checkBudget } from "./budget.ts";
import { requireEmbedder } from "./embed.ts";
import type { ModelPorts, Spent } from "./model-ports.ts";
import { inTime, TeamVectors } from "./team-vectors.ts";

type Embedding = NonNullable<AgentDefinition["embedding"]>;
/**
 * `vector` is the query's embedding, as int8 in base64. The router keeps it if it learns from the
 * task.
 */
type Compared<T> =
  | { readonly result: T; readonly model: string; readonly vector: string }
  | { readonly problem: string };

const vectorsOfTeams = new WeakMap<Embedding, TeamVectors>();

export function createVectorComparer(
  embedding: Embedding,
  load: () => Promise<Model>,
  ports: ModelPorts,
  warn: (message: string) => void,
): ByVectors {
  const { price, withinMs } = embedding;
  const model = getModelLabel(embedding.model);
  const vectors = vectorsOfTeams.get(embedding) ?? new TeamVectors();
  vectorsOfTeams.set(embedding, vectors);
  const embed: Embed = async (...request) => requireEmbedder(await load())(...request);
  return async <T>(
    query: string,
    texts: readonly string[],
    use: (query: Float32Array, vectorOf: VectorOf, model: string) => T | Promise<T>,
  ) => {
    const text = wholeCharacters(gistOf(query));
    const compare = async (): Promise<Compared<T>> => {
      checkBudget(model, { ...ports, price });
      // The query has its own request. If the model rejects the query, that does not hold up the
      // other texts, which other steps need too.
      const [own, vectorOf] = await inTime(
        Promise.all([vectors.of([text], embed), vectors.of(texts, embed)]),
        withinMs,
      );
      const vector = Buffer.from(quantiseScaled(own(text)).vector).toString("base64");
      return { result: await use(own(text), vectorOf, model), model, vector };
    };
    const counted = async (): Promise<Compared<T> & Spent> => {
      const startedAtMs = ports.nowMs();
      const compared = await compare().catch((error: unknown) => ({ problem: messageOf(error) }));
      if ("problem" in compared)
        warn(`the built-in vectors are used in place of those of ${model}: ${compared.problem}`);
      const tokens = { tokensIn: vectors.takeTokens(), tokensOut: 0 };
      const spent = { ...tokens, costUsd: computeTokenCost(tokens, price) };
      ports.modelCalled({
        model,
        ok: "result" in compared,
        ...spent,
        seconds: (ports.nowMs() - startedAtMs) / 1_000,
      });
      return { ...compared, ...spent };
    };
    const call = {
      kind: "comparison",
      name: "turn.compare",
      input: { model, text },
      words: text,
    } as const;
    // Inside a tool or another effect, the record of that effect is enough.
    const ended = (await (journalOfRunningCall.getStore() === ports.effects
      ? RequestWatch.ignore(counted)
      : ports.effects.run(call, counted))) as Compared<T> & Spent;
    ports.spend(ended);
    return "result" in ended ? ended.result : undefined;
  };
}
