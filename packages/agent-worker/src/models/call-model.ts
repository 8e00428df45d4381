/** One call of an agent's model, inside an effect. */
import type { Json } from "@triad/protocol";
import type { ModelSettings } from "../authoring/instructed-agent.ts";
import type { Tool } from "../authoring/turn.ts";
import { NoteFilter, ThoughtFilter, withoutThoughts } from "../core/index.ts";
import type { Asked, Model, ModelAnswer } from "../model.ts";
import type { SdkPorts } from "../ports.ts";
import { asJson } from "../tools/tool-call.ts";
import { recordedCall } from "../tools/tool-input.ts";
import { askCounted, type ModelPorts } from "./ask-model.ts";
import type { CallMeter } from "./call-meter.ts";
import { firstAnswer, type ListedModel } from "./model-list.ts";

export interface GenerationPorts extends ModelPorts {
  /** The first of `models`. */
  readonly declared: string | undefined;
  readonly models: readonly ListedModel[];
  readonly settings: ModelSettings | undefined;
  /** For the whole request. */
  readonly contextTokens: number;
  /** A guardrail checks the answer first, so nothing is streamed. */
  readonly holdsText: boolean;
  readonly ask: SdkPorts["ask"];
  emit(text: string): void;
}

export interface ModelOrder extends Omit<Asked, "onText"> {
  readonly stream: boolean;
  /** Recorded together with the answer. */
  readonly recorded?: object;
  /** The live text ends where the model writes the tag of a note. */
  readonly holdsNotes?: true;
  /** Changes the answer before it is recorded. */
  readonly finish?: (answer: ModelAnswer) => Promise<ModelAnswer>;
}

/** Returns the answer as JSON, because people read it in the log. @param askedOf what to ask a model of the agent's list */
export function callModel(
  tools: Readonly<Record<string, Tool>>,
  given: GenerationPorts,
  askedOf: (declared: string | undefined, model: Model) => ModelOrder | Promise<ModelOrder>,
): Promise<Json> {
  return firstAnswer(given.models, given, async ({ declared, load }, ports, began) => {
    // Includes loading the model, which the first call in a thread does.
    const arrived = ports.waitFor(declared ?? "of its agent");
    try {
      const model = await load();
      const order = await askedOf(declared, model);
      const { request, stream, recorded, finish } = order;
      const emit = (text: string): void => {
        began();
        ports.emit(text);
      };
      const ask = async (meter: CallMeter): Promise<ModelAnswer> => {
        meter.sent([request.system, request.messages ?? request.prompt, request.rounds, request.tools], ports.signal());
        const answer = stream ? await streamed(model, order, { ...ports, emit }, meter) : await ports.ask(model, order, ports.signal());
        return { ...answer, text: withoutThoughts(answer.text) };
      };
      const counted = await askCounted(model.label, ask, ports, declared);
      const { calls, ...answer } = (await finish?.(counted)) ?? counted;
      // `streamed` tells whoever reads the log later that people have seen the text.
      const said = {
        ...answer,
        ...recorded,
        ...(stream ? { streamed: true } : {}),
        ...(declared === given.declared ? {} : { fallback: declared }),
      };
      if (calls === undefined) return asJson(said);
      const toolOf = (name: string): Tool | undefined => (Object.hasOwn(tools, name) ? tools[name] : undefined);
      return asJson({ ...said, calls: await Promise.all(calls.map((call) => recordedCall(call, toolOf(call.name)))) });
    } finally {
      arrived();
    }
  });
}

async function streamed(model: Model, order: ModelOrder, ports: GenerationPorts, meter: CallMeter): Promise<ModelAnswer> {
  const thoughts = new ThoughtFilter();
  const notes = order.holdsNotes === true ? new NoteFilter() : undefined;
  const say = (piece: string, isLast: boolean): void => {
    const text = notes?.pass(piece, isLast) ?? piece;
    if (text !== "") ports.emit(text);
  };
  if (ports.settings?.stream === false) {
    const whole = await ports.ask(model, order, ports.signal());
    say(withoutThoughts(whole.text), true);
    return whole;
  }
  const onText = (piece: string): void => {
    meter.heard(piece);
    say(thoughts.pass(piece), false);
  };
  const answer = await ports.ask(model, { ...order, onText }, ports.signal());
  say(thoughts.end(), true);
  return answer;
}
