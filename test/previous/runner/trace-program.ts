/** Runs one program, and returns its trace. */
import { type Random, randomOf } from "../../steps/random-program.ts";
import type { Program } from "../program.ts";
import type { Observation, Observe, Trace } from "../trace.ts";
import { describeError } from "./interpreter.ts";
import { Session } from "./session.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/**
 * The ids that a program's schema and the AI SDK take from `Math.random`. They are numbered, because
 * any added draw would change them. Triad's own ids are compared exactly.
 */
const RANDOM_ID = /(?:random|aitxt)-\w+/g;

let random: Random = randomOf(0);
Math.random = () => random();

export async function traceProgram(program: Program, clock: VirtualClock): Promise<Trace> {
  random = randomOf(program.seed);
  const trace: Observation[] = [];
  const randomIds: string[] = [];
  const toNumber = (id: string): string => {
    // A view may have only the beginning of an id.
    const known = randomIds.findIndex((one) => one.startsWith(id));
    return `random-${known === -1 ? randomIds.push(id) : known + 1}`;
  };
  const observe: Observe = (kind, name, value) => {
    const text = JSON.stringify(value ?? null, showInstances).replaceAll(RANDOM_ID, toNumber);
    trace.push({ kind, name, value: JSON.parse(text) });
  };
  const onRejection = (error: unknown): void => observe("error", "unhandled", describeError(error));

  process.on("unhandledRejection", onRejection);
  try {
    await clock.run(() => new Session(program, observe).play());
  } catch (error) {
    observe("exception", String(error), Object(error).stack);
  } finally {
    process.off("unhandledRejection", onRejection);
  }
  return trace;
}

/** JSON would not tell these values from an empty object or a text. */
function showInstances(this: Record<string, unknown>, field: string, json: unknown): unknown {
  const value = this[field];
  if (typeof value !== "object") return json;
  if (value instanceof Map) return { Map: [...value] };
  if (value instanceof Response) return { Response: value.status };
  return value instanceof Date ? { Date: json } : json;
}
