/**
 * Recognizes when a step's own retry loop repeats a failed effect, so that the cluster can give the
 * repeat the same idempotency key. This needs an `id`. Equal inputs are not enough, because a loop
 * over rows may call the effect with the input `{}` for each of them.
 */
import type { EffectCall } from "../effect-call.ts";
import { hashJson, serializeInput } from "../replay/input-digest.ts";

export class RepeatedEffects {
  /** The numbers of the failures that the code has got, and has not repeated yet. */
  private readonly failures = new Map<string, number>();

  noteFailure(n: number, call: EffectCall): void {
    if (keepsKey(call)) this.failures.set(identify(call), n);
  }

  /** Returns the number of the failure that this call repeats. */
  take(call: EffectCall): number | undefined {
    if (this.failures.size === 0 || !keepsKey(call)) return undefined;
    const identity = identify(call);
    const n = this.failures.get(identity);
    this.failures.delete(identity);
    return n;
  }
}

/** An effect with `equality` is inside a tool, whose rules decide about its key. */
function keepsKey({ kind, id, onDoubt, readOnly, equality }: EffectCall): boolean {
  const isOfStep = kind === "effect" && equality === undefined;
  return isOfStep && id !== undefined && onDoubt === "sameKey" && readOnly !== true;
}

const identify = ({ name, id = "", input }: EffectCall): string =>
  hashJson([name, id, serializeInput(name, input).value]);
