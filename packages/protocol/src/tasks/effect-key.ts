/** Encodes the position of a call, from which its idempotency key is computed. */
import { encodeCanonical } from "../wire/canonical.ts";

interface EffectPlace {
  readonly task: string;
  readonly step: number;
  readonly member: number;
}

/**
 * Returns the bytes whose SHA-256 is a call's idempotency key. Outside services store these keys,
 * so the encoding must never change.
 */
export function encodeEffectKey(
  { task, step, member }: EffectPlace,
  n: number,
  round: number,
): Uint8Array {
  return encodeCanonical(
    round === 0 ? { task, step, member, n } : { task, step, member, n, round },
  );
}
