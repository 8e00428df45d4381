/** What workers and coordinators share to detect that a change of a fact would lose another one. */
import { z } from "zod";
import * as limits from "../limits.ts";
import type { FactsDelta, Json } from "../text/json.ts";
import { encodeCanonical } from "../wire/canonical.ts";
import { isFactsDelta, list, optional, type Shape, text } from "../wire/schema-parts.ts";

const DIGEST_LENGTH = 16;

const factReadSchema = z.object({
  name: text(limits.FACT_NAME_LENGTH_MAX),
  /**
   * Identifies the value that was read. Absent if an earlier call of the same step had set that
   * value, or if the reader is an effect, which sets no facts.
   */
  digest: optional(text(DIGEST_LENGTH)),
});
export interface FactRead extends Shape<typeof factReadSchema> {}

export const factReadsSchema = list(factReadSchema, limits.FACT_NAMES_MAX);

/** With the removed facts and those of a user, these may be more than a conversation can have. */
export const newerFactsSchema: z.ZodType<FactsDelta> = z.custom<FactsDelta>(
  (value) =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(value).every(([name, fact]) => isFactsDelta({ [name]: fact })),
  "not facts",
);

/** @param value null for a fact that does not exist */
export const digestFact = (value: Json, sha256: (bytes: Uint8Array) => string): string =>
  sha256(encodeCanonical(value as never)).slice(0, DIGEST_LENGTH);

/** Names the facts for an error. Other users may read it, so it does not name a user's facts. */
export function formatFactNames(names: readonly string[]): string {
  const shown = names.map((name) =>
    name.startsWith(limits.USER_FACT_PREFIX) ? "a fact of the user" : `the fact "${name}"`,
  );
  return [...new Set(shown)].slice(0, 8).join(", ");
}
