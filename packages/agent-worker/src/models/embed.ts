/**
 * Runs `turn.embed`: asks the team's embedding model for the vector of a text. The call is an
 * effect, so a recorded vector is never paid again.
 */
import { TriadError } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import { labelOf } from "../authoring/model-label.ts";
import type { AnyEmbeddingModel } from "../authoring/turn.ts";
import { wholeCharacters } from "../core/index.ts";
import type { Embed, Model } from "../model.ts";
import { askCounted, checkBudget, type ModelPorts, type Spent } from "./ask-model.ts";
import type { CallMeter } from "./call-meter.ts";

export function embedOf({ label, embed: ask }: Model): Embed {
  if (ask !== undefined) return ask;
  throw new TriadError("TRIAD_MODEL_FAILED", `${label} has no vectors; name an embedding model`, {
    retryable: false,
  });
}

export async function embed(
  given: string,
  embedding: AgentDefinition["embedding"],
  load: (model: AnyEmbeddingModel) => Promise<Model>,
  among: ModelPorts,
): Promise<Float32Array> {
  if (typeof given !== "string" || given.trim() === "")
    throw new TriadError("TRIAD_STEP_INVALID", "turn.embed: the text is empty");
  if (embedding === undefined) {
    const message =
      'the team names no embedding model; add `embedding: { model: "openai:NAME" }` to defineTeam';
    throw new TriadError("TRIAD_MODEL_UNKNOWN", message);
  }
  const text = wholeCharacters(given);
  const label = labelOf(embedding.model);
  const ports = { ...among, price: embedding.price };
  const call = {
    kind: "embedding",
    name: "turn.embed",
    input: { model: label, text },
    words: text,
    onDoubt: "sameKey",
  } as const;
  const embedded = (await ports.effects.run(call, async (key) => {
    checkBudget(ports);
    const model = await load(embedding.model);
    const vectorsOf = embedOf(model);
    const ask = (meter: CallMeter): ReturnType<Embed> => {
      meter.sent(text, ports.signal());
      return vectorsOf([text], key, ports.signal());
    };
    const {
      result: { vectors },
      ...spent
    } = await askCounted(
      model.label,
      ask,
      (counts) => ({ counts, written: "", parts: [] }),
      ports,
      label,
    );
    return { vector: vectors[0], ...spent };
  })) as { readonly vector: Float32Array } & Spent;
  ports.spend(embedded);
  return embedded.vector;
}
