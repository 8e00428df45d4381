/**
 * Creates and checks the results of steps. `turn.handoff` and `turn.finish` mark their results with
 * a symbol. Anything else that a step returns, such as nothing or an object made by hand, is
 * rejected with TRIAD_STEP_INVALID.
 */
import {
  type Canonical,
  canonicalFacts,
  checkValueSize,
  encodeCanonical,
  FACTS_ADVICE,
  type FactsDelta,
  isFactName,
  isFactValue,
  isJson,
  limits,
  messageOf,
  type NextMove,
  type Requirements,
  type StepFinished,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { toInputText } from "@triad/protocol/words";
import { wholeCharacters } from "../../core/index.ts";
import type {
  FinishResult,
  HandoffOptions,
  HandoffResult,
  ResultOptions,
  StepResult,
} from "../turn.ts";
import { toPlainJson } from "./plain-json.ts";

const RESULT: unique symbol = Symbol.for("triad.step-result") as never;

const EXTRAS: unique symbol = Symbol.for("triad.step-extras") as never;

export const DROPPED_RESULT: string =
  "a result of turn.handoff or turn.finish counts only if the step returns it, so this one was dropped; " +
  "to let a model hand off, give the agent `instructions` and `handoffs`";

export interface CheckedResult {
  readonly extras: Extras;
  readonly output: string;
  readonly facts: FactsDelta;
  readonly quality: number | undefined;
  readonly next: NextMove;
  /** Size of output and facts. */
  readonly bytes: number;
}

export function createFinishResult(options: ResultOptions): FinishResult {
  return brand({ kind: "finish", ...readResultOptions(options) });
}

export function createHandoffResult(options: HandoffOptions): HandoffResult {
  const { to, requires, input } = options;
  return brand({
    kind: "handoff",
    ...readResultOptions(options),
    ...(to === undefined ? {} : { to }),
    ...(requires === undefined ? {} : { requires: { ...requires } }),
    ...(input === undefined ? {} : { input: serializeInput(input) }),
  });
}

function serializeInput(input: string | object): string {
  let text: string;
  try {
    text = toInputText(input);
  } catch (error) {
    throw invalid(`handoff: ${messageOf(error)}`);
  }
  // A schema may be one for numbers.
  if (typeof text !== "string") text = String(text);
  checkValueSize("The input of the hand-off has", utf8Length(text));
  return wholeCharacters(text);
}

export function withExtras(result: StepResult, extras: Extras): StepResult {
  return brand({ ...result, [EXTRAS]: extras });
}

function brand<T extends StepResult>(result: T): T {
  return Object.freeze(Object.defineProperty(result, RESULT, { value: true }));
}

function readResultOptions(options: ResultOptions): {
  output: string;
  facts: FactsDelta;
  quality?: number;
} {
  if (typeof options !== "object" || options === null)
    throw invalid("pass an object to turn.handoff and turn.finish");
  const parts = { output: serializeOutput(options.output), facts: validateFacts(options.facts) };
  if (options.quality === undefined) return parts;
  if (!(typeof options.quality === "number" && options.quality >= 0 && options.quality <= 1))
    throw invalid("quality must be in [0, 1]");
  return { ...parts, quality: options.quality };
}

function serializeOutput(output: unknown): string {
  if (output === undefined || output === null) return "";
  if (typeof output === "string") return wholeCharacters(output);
  return JSON.stringify(
    repairTexts(isJson(output) ? output : toPlainJson(output, "output", limits.JSON_DEPTH_MAX)),
  );
}

/** @throws TriadError TRIAD_BODY_INVALID, TRIAD_BODY_TOO_LARGE */
export function validateFacts(facts: unknown): FactsDelta {
  if (facts === undefined || facts === null) return {};
  if (typeof facts !== "object" || Array.isArray(facts))
    throw new TriadError("TRIAD_BODY_INVALID", "facts must be an object of name → value");
  const names = Object.keys(facts);
  if (names.length > limits.FACT_NAMES_MAX) {
    throw new TriadError(
      "TRIAD_BODY_TOO_LARGE",
      `${names.length} facts in one step; at most ${limits.FACT_NAMES_MAX}`,
    );
  }
  const validFacts: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(facts)) {
    if (!isFactName(name, limits.FACT_NAME_LENGTH_MAX)) {
      throw new TriadError(
        "TRIAD_BODY_INVALID",
        `"${name.slice(0, 80)}" cannot be the name of a fact`,
      );
    }
    // As in JSON, a field without a value is absent. `null` removes a fact.
    if (value === undefined) continue;
    validFacts[name] = isFactValue(value) ? value : toPlainJson(value, name, limits.FACT_DEPTH_MAX);
  }
  // A plain copy. Getters, proxies and later changes by the step can't affect it.
  const copy = canonicalFacts(validFacts as FactsDelta);
  // The copy has U+FFFD in place of a lone surrogate. That is rare, so only then are the facts read
  // a second time and repaired.
  return JSON.stringify(copy).includes("\ufffd")
    ? canonicalFacts(repairTexts(validFacts as FactsDelta))
    : copy;
}

/** Returns the value without lone surrogates in its strings. */
function repairTexts<T>(value: T): T {
  const text = JSON.stringify(value);
  if (!/\\ud[89a-f]/i.test(text)) return value;
  return JSON.parse(text, (_name, item: unknown) =>
    typeof item === "string" ? wholeCharacters(item) : item,
  ) as T;
}

/**
 * Checks what a step returned.
 * @param ofTools the facts that its tools have changed. The step's own facts override them.
 * @throws TriadError TRIAD_STEP_INVALID, TRIAD_BODY_TOO_LARGE
 */
export function checkResult(
  returned: unknown,
  ensemble: boolean,
  ofTools: FactsDelta | undefined,
): CheckedResult {
  if (!isResult(returned)) {
    const what =
      returned === undefined
        ? "nothing"
        : `a value of type ${returned === null ? "null" : typeof returned}`;
    throw invalid(`the step returned ${what}; it must return turn.handoff(…) or turn.finish(…)`);
  }
  if (ensemble && returned.kind !== "finish")
    throw invalid("a member of an ensemble can't hand off; return turn.finish(…)");
  const outputBytes = utf8Length(returned.output);
  const facts = ofTools === undefined ? returned.facts : { ...ofTools, ...returned.facts };
  const factBytes = countFactBytes(facts, outputBytes);
  checkBytes("the step's output is", outputBytes, limits.BODY_BYTES_MAX);
  checkBytes("the step's facts are", factBytes, limits.FACTS_BYTES_MAX, `. ${FACTS_ADVICE}`);
  const {
    output,
    quality,
    [EXTRAS]: extras = {},
  } = returned as StepResult & { readonly [EXTRAS]?: Extras };
  for (const { text } of extras.rewritten ?? [])
    checkBytes("the rewritten message is", utf8Length(text), limits.BODY_BYTES_MAX);
  const roundBytes = utf8Length(extras.round ?? "");
  checkBytes("the round is", roundBytes, limits.BODY_BYTES_MAX);
  return {
    output,
    facts,
    quality,
    extras,
    next: getNextMove(returned),
    bytes: outputBytes + factBytes + roundBytes,
  };
}

/** A short number such as 0.5 takes 4 bytes in a JSON list and 9 in the log. */
const ENCODING_GROWTH_MAX = 9 / 4;

/**
 * The size as the cluster will count it, if that could exceed the limit. Else the size as JSON,
 * which is cheaper to compute.
 */
export function countFactBytes(facts: FactsDelta, outputBytes: number): number {
  const asJson = utf8Length(JSON.stringify(facts));
  if (
    asJson * ENCODING_GROWTH_MAX + Math.min(outputBytes, limits.INLINE_BODY_BYTES_MAX) <=
    limits.INLINE_BODY_BYTES_MAX
  )
    return asJson;
  return Object.entries(facts).reduce(
    (sum, [name, value]) => sum + utf8Length(name) + encodeCanonical(value as Canonical).length,
    0,
  );
}

function checkBytes(what: string, bytes: number, bytesMax: number, advice = ""): void {
  if (bytes > bytesMax)
    throw new TriadError(
      "TRIAD_BODY_TOO_LARGE",
      `${what} ${bytes} bytes; at most ${bytesMax}${advice}`,
      {
        bytes,
        bytesMax,
      },
    );
}

export function isResult(value: unknown): value is StepResult {
  return typeof value === "object" && value !== null && RESULT in value;
}

function getNextMove(result: StepResult): NextMove {
  if (result.kind === "finish") return { kind: "finish" };
  const { to, requires } = result;
  if (to === undefined && requires === undefined) throw invalid("handoff needs `to` or `requires`");
  if (
    to !== undefined &&
    (typeof to !== "string" || to === "" || to.length > limits.NAME_LENGTH_MAX)
  ) {
    throw invalid(
      `handoff: \`to\` must be an agent's name of at most ${limits.NAME_LENGTH_MAX} characters`,
    );
  }
  if (requires !== undefined) checkRequires(requires);
  return {
    kind: "handoff",
    ...(to === undefined ? {} : { to }),
    ...(requires === undefined ? {} : { requires }),
  };
}

const WEIGHT_MAX = 1e6;

function checkRequires(requires: Requirements): void {
  const entries = Object.entries(requires);
  if (entries.length === 0 || entries.length > limits.SKILLS_MAX)
    throw invalid("handoff: `requires` must name at least one skill");
  for (const [name, weight] of entries) {
    if (!isFactName(name, limits.NAME_LENGTH_MAX))
      throw invalid(`handoff: "${name.slice(0, 80)}" is not a skill's name`);
    if (!(typeof weight === "number" && weight >= 0 && weight <= WEIGHT_MAX)) {
      throw invalid(`handoff: the weight of "${name}" must be a number in [0, ${WEIGHT_MAX}]`);
    }
  }
}

function invalid(message: string): TriadError {
  return new TriadError("TRIAD_STEP_INVALID", message);
}

/** What only the loop and guardrails add to a step's result. See StepFinished. */
export interface Extras
  extends Pick<StepFinished, "goesOn" | "refusal" | "dropped" | "rewritten" | "summarizedTo"> {
  readonly round?: string;
}
