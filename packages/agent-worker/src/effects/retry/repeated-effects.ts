/**
 * Recognizes when a step's own retry loop repeats a failed effect. With an `id`, the cluster gives the
 * repeat the same idempotency key. Equal inputs are not enough for that, because a loop over rows may
 * call the effect with the input `{}` for each of them. So without an `id`, or if the effect does not
 * send its key, an operator is asked after an unknown outcome.
 */
import type { EffectCall } from "../call.ts";
import { hashJson, serializeInput } from "../input/call-input.ts";

export interface FailedEffect {
  readonly n: number;
  readonly isUnknown: boolean;
  readonly isKeyless: boolean;
}

export interface Repeat {
  /** The number of the failed effect. */
  readonly n: number;
  readonly needsOperator: boolean;
}

export class RepeatedEffects {
  /** The failures that the code has got, and has not repeated yet. */
  private readonly failures = new Map<string, Repeat>();

  noteFailure({ n, isUnknown, isKeyless }: FailedEffect, call: EffectCall): void {
    if (!keepsKey(call)) return;
    const needsOperator = isUnknown && (call.id === undefined || isKeyless);
    if (needsOperator || call.id !== undefined)
      this.failures.set(identify(call), { n, needsOperator });
  }

  take(call: EffectCall): Repeat | undefined {
    if (this.failures.size === 0 || !keepsKey(call)) return undefined;
    const identity = identify(call);
    const repeat = this.failures.get(identity);
    this.failures.delete(identity);
    return repeat;
  }
}

/** Inside a tool, the rules of that tool decide about an effect's key. */
function keepsKey(call: EffectCall): boolean {
  if (call.kind !== "effect" || call.rules?.equality || call.undoes) return false;
  const { onDoubt, readOnly = call.rules?.isReadOnly } = call.options;
  // Without an `id`, `onDoubt` says that the author has decided about repeats.
  const isKept = onDoubt === undefined || (onDoubt === "sameKey" && call.id !== undefined);
  return isKept && readOnly !== true;
}

const identify = ({ name, id = "", input }: EffectCall): string =>
  hashJson([name, id, serializeInput(name, input).value]);
