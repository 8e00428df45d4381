/**
 * Lets a tool ask a person. A tool call is an effect, and no question can be asked inside an
 * effect. So the effect ends with the question as its result, the person is asked, and the tool is
 * called again with the answer. The second call is an effect of its own. What the tool did before
 * it asked is done again, with the same key.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { ASKED } from "@triad/protocol";
import { type EffectCall, never } from "../effects/effect-call.ts";

interface Asked {
  readonly [ASKED]: EffectCall;
  readonly key: string;
}

export interface GivenAnswer {
  readonly words: string | undefined;
  readonly value: unknown;
}

/** Returns the answer to the tool's next question, or ends this call of the tool. */
type Answerer = (question: EffectCall) => Promise<unknown>;

const answerers = new AsyncLocalStorage<Answerer>();

/** Undefined if the caller is not a tool. */
export const askFromTool = (question: EffectCall): Promise<unknown> | undefined =>
  answerers.getStore()?.(question);

/**
 * Returns the tool's result, or its first question that has no answer in `given`.
 * @param key idempotency key for the tool
 */
export function runUntilQuestion(
  given: readonly GivenAnswer[],
  key: string,
  call: (key: string) => unknown,
): Promise<unknown> {
  const asked = Promise.withResolvers<Asked>();
  let used = 0;
  const answer: Answerer = (question) => {
    while (
      question.isExact === true &&
      used < given.length &&
      given[used]?.words !== question.words
    )
      used++;
    if (used < given.length) return Promise.resolve(given[used++]?.value);
    asked.resolve({ [ASKED]: question, key });
    return never();
  };
  return Promise.race([asked.promise, answerers.run(answer, async () => call(key))]);
}

export function findToolQuestion(
  returned: unknown,
): { readonly question: EffectCall; readonly key: string } | undefined {
  if (typeof returned !== "object" || returned === null || !(ASKED in returned)) return undefined;
  const { [ASKED]: question, key } = returned as Asked;
  return { question, key };
}

/** Callback for effects that are questions. It must never run. */
export function notCalled(): never {
  throw new Error("a question was run as a call");
}
