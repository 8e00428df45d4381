import { encodeCanonical } from "../wire/canonical.ts";

interface EffectPlace {
  readonly task: string;
  readonly step: number;
  readonly member: number;
}

/**
 * The bytes whose SHA-256 is a call's idempotency key. Services keep these keys, so this never
 * changes.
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
