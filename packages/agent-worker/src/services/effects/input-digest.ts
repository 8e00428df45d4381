import { type Canonical, encodeCanonical, type Json } from "@triad/protocol";
import { sha256 } from "../../sha256.ts";

/** The order of an object's fields does not count. */
export const digestOf = (value: Json): string => sha256(encodeCanonical(value as Canonical));
