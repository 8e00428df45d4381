/** Random ids, with which a request is safe to repeat after its response was lost. */
import { mintId } from "@triad/protocol/words";

export function generateId(kind: "request" | "schedule"): string {
  return mintId(kind, (count) => crypto.getRandomValues(new Uint8Array(count)));
}

export const generateIdempotencyKey = (): string => generateId("request");
