/** One call of an agent's model, inside an effect. */
import { type Json, thoughtsIn } from "@triad/protocol";
import type { ModelSettings } from "../authoring/instructed-agent.ts";
import type { Tool } from "../authoring/turn.ts";
import { NoteFilter, ThoughtFilter, withoutThoughts } from "../core/index.ts";
import type { Asked, Model, ModelAnswer, ModelRequest, ToolCall } from "../model.ts";
import type { LiveChannel, SdkPorts } from "../ports.ts";
import { asJson } from "../tools/tool-call.ts";
import { recordedCall } from "../tools/tool-input.ts";
import { askCounted } from "./ask-model.ts";
import type { CallMeter } from "./call-meter.ts";
import { checkSaid, hasFile } from "./early-end.ts";
import { isReader, READ_FILE, readableIn, withReader } from "./file-reader.ts";
import { toolSpecs } from "./generate-options.ts";
import { firstAnswer, type ListPorts } from "./model-list.ts";
import type { ShownFiles } from "./shown-files.ts";

export interface GenerationPorts extends ListPorts {
  /** The first of `models`. */
  readonly declared: string | undefined;
  readonly settings: ModelSettings | undefined;
  /** For the whole request. */
  readonly contextTokens: number;
  /** A guardrail checks the answer first, so nothing is streamed. */
  readonly holdsText: boolean;
  /** The attempt of the step, from 1. */
  readonly attempt: number;
  readonly ask: SdkPorts["ask"];
  emit(text: string, event?: LiveChannel): void;
}

export interface ModelOrder extends Omit<Asked, "onText" | "onPiece"> {
  readonly stream: boolean;
  /** Recorded together with the answer. */
  readonly recorded?: object;
  /** The live text ends where the model writes the tag of a note. */
  readonly holdsNotes?: true;
  /** Throws if the answer can't be used. An empty one goes to the next model in any case. */
  readonly check?: ((answer: ModelAnswer, model: string | undefined) => void) | undefined;
  /** The request lacks something, because the whole one was refused. */
  readonly isReduced?: boolean;
  /** No further round may follow, so the model can't use a tool. */
  readonly isLast?: boolean;
  /** Changes the answer before it is recorded. */
  readonly finish?: (answer: ModelAnswer) => Promise<ModelAnswer>;
}

/**
 * Returns the answer as JSON, because people read it in the log.
 * @param askedOf what to ask a model of the agent's list
 */
export function callModel(
  own: Readonly<Record<string, Tool>>,
  given: GenerationPorts,
  askedOf: (declared: string | undefined, model: Model) => ModelOrder | Promise<ModelOrder>,
): Promise<Json> {
  return firstAnswer(given, async ({ declared, load, withinMs }, ports, begun, isLast) => {
    // Includes loading the model, which the first call in a thread does.
    const arrived = ports.waitFor(declared ?? "of its agent");
    try {
      const model = await load();
      const { order, tools, reader, readable } = offered(
        await askedOf(declared, model),
        own,
        model,
        given,
      );
      const { request, stream, recorded, finish, isReduced = false } = order;
      const emit = (text: string): void => {
        if (!stream) return;
        begun.shown();
        ports.emit(text);
      };
      // Only a stream tells when a model has begun.
      const isTimed = withinMs !== undefined && !isLast;
      const ask = async (meter: CallMeter): Promise<ModelAnswer> => {
        meter.sent(
          [request.system, request.messages ?? request.prompt, request.rounds, request.tools],
          ports.signal(),
        );
        const answer = await (stream || isTimed
          ? streamed(model, { ...order, onPiece: begun.wrote }, { ...ports, emit }, meter)
          : ports.ask(model, order, ports.signal()));
        return { ...answer, text: withoutThoughts(answer.text) };
      };
      const modelCalled: typeof ports.modelCalled = (call) =>
        ports.modelCalled(isReduced ? { ...call, isReduced } : call);
      const counted = await askCounted(
        model.label,
        ask,
        { ...ports, modelCalled, files: { ...ports.files, reader } },
        declared,
      );
      try {
        order.check?.(counted, declared);
        if (!isLast && isEmpty(counted)) checkSaid(counted, declared, request.outputTokensMax);
      } catch (error) {
        const { tokensIn, tokensOut, costUsd } = counted;
        ports.paidApart(declared ?? model.label, { tokensIn, tokensOut, costUsd });
        throw error;
      }
      const { calls: asked, ...answer } = (await finish?.(counted)) ?? counted;
      const calls = asked?.map((call, i) =>
        judged(call, request, i === asked.length - 1 && answer.cutShort === "length"),
      );
      // `streamed` tells whoever reads the log later that people have seen the text.
      const said = {
        ...answer,
        ...recorded,
        ...(readable !== undefined && calls?.some(({ name }) => name === READ_FILE) === true
          ? { readable }
          : {}),
        ...(stream ? { streamed: true } : {}),
        ...(declared === given.declared ? {} : { fallback: declared }),
      };
      if (calls === undefined) return asJson(said);
      const toolOf = (name: string): Tool | undefined =>
        Object.hasOwn(tools, name) ? tools[name] : undefined;
      return asJson({
        ...said,
        calls: await Promise.all(calls.map((call) => recordedCall(call, toolOf(call.name)))),
      });
    } finally {
      arrived();
    }
  });
}

interface Offered extends Pick<ModelAnswer, "readable">, Pick<ShownFiles, "reader"> {
  readonly order: ModelOrder;
  readonly tools: Readonly<Record<string, Tool>>;
}

/**
 * Adds `read_file` to a request whose files may be cut, unless the author has a tool of that name.
 */
function offered(
  order: ModelOrder,
  tools: Offered["tools"],
  { seesFiles }: Model,
  { files }: GenerationPorts,
): Offered {
  const { request, isLast } = order;
  if (Object.hasOwn(tools, READ_FILE)) {
    const isActive =
      isReader(tools[READ_FILE]) && request.tools?.some(({ name }) => name === READ_FILE) === true;
    return { order, tools, reader: isActive ? "always" : undefined };
  }
  const readable = seesFiles === true ? readableIn(request) : [];
  if (readable.length === 0 || (isLast === true && request.tools === undefined))
    return { order, tools };
  const added = withReader({}, { readable }, files);
  const more = { tools: [...(request.tools ?? []), ...toolSpecs(added)] };
  return {
    order: { ...order, request: { ...request, ...more } },
    tools: { ...tools, ...added },
    reader: "ifCut",
    readable,
  };
}

/** Thoughts alone are no answer. */
export const isEmpty = (answer: ModelAnswer): boolean =>
  answer.text.trim() === "" &&
  answer.calls === undefined &&
  answer.isPaused !== true &&
  !hasFile(answer);

const CUT_OFF =
  "Your answer reached its output limit within this call, so the call was not made. Use shorter arguments, or several calls.";

/** The SDK reads missing arguments as `{}`, so a call that was cut off may look whole. */
function judged(call: ToolCall, { tools = [] }: ModelRequest, isCut: boolean): ToolCall {
  if (isCut) return { ...call, problem: CUT_OFF, isVoid: true };
  return tools.some(({ name }) => name === call.name)
    ? call
    : { problem: `there is no tool "${call.name}"`, ...call, isVoid: true };
}

async function streamed(
  model: Model,
  order: ModelOrder & Asked,
  ports: GenerationPorts,
  meter: CallMeter,
): Promise<ModelAnswer> {
  const thoughts = new ThoughtFilter();
  const notes = order.holdsNotes === true ? new NoteFilter() : undefined;
  const say = (piece: string, isLast: boolean): void => {
    const text = notes?.pass(piece, isLast) ?? piece;
    if (text !== "") ports.emit(text);
  };
  if ((order.request.stream ?? ports.settings?.stream) === false) {
    const whole = await ports.ask(model, order, ports.signal());
    order.onThought?.(thoughtsIn(whole.parts).first);
    say(withoutThoughts(whole.text), true);
    return whole;
  }
  const onText = (piece: string): void => {
    if (piece !== "") order.onPiece?.();
    meter.heard(piece);
    say(thoughts.pass(piece), false);
  };
  const answer = await ports.ask(model, { ...order, onText }, ports.signal());
  say(thoughts.end(), true);
  return answer;
}
