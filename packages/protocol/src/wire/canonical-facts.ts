/**
 * Puts facts into the order in which they are read from disk. Otherwise their order would change
 * when a coordinator restarts. A prompt made from the same facts would then differ, and recorded
 * effects would not be found.
 */

import type { FactsDelta } from "../text/json.ts";
import { type Canonical, encodeCanonical } from "./canonical.ts";
import { decodeCanonical } from "./canonical-reader.ts";

export function canonicalFacts(facts: FactsDelta): FactsDelta {
  return decodeCanonical(encodeCanonical(facts as Canonical)) as FactsDelta;
}
