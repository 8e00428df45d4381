/**
 * Converts between two forms of a caller's permissions (`rights`). The code uses one list. In
 * stored records and responses, the list `can` has a fixed set of values that can't grow, so the
 * later permissions `chat` and `signal` are flags beside it. Only this file knows both forms.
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
