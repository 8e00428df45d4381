/**
 * Inside, a caller has one list of rights. The released list `can` has a fixed set of values, so
 * records and responses keep later rights as flags beside it. Only this file knows both forms.
 */
import type { KEY_RIGHTS, Right } from "@triad/protocol";

export type AnyRight = (typeof KEY_RIGHTS)[number];

interface ReleasedRights {
  readonly can: readonly Right[];
  readonly chat?: true;
  readonly signal?: true;
}

const FLAGS = ["chat", "signal"] as const;

export function decodeRights(released: ReleasedRights): readonly AnyRight[] {
  return [...released.can, ...FLAGS.filter((flag) => released[flag])];
}

export function encodeRights(
  rights: readonly AnyRight[],
): Omit<ReleasedRights, "can"> & { readonly can: Right[] } {
  return {
    can: rights.filter((right) => right !== "chat" && right !== "signal"),
    ...(rights.includes("chat") && { chat: true }),
    ...(rights.includes("signal") && { signal: true }),
  };
}
