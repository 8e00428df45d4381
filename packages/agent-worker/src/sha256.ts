/** SHA-256, for the pure code in core/, which can't import `node:crypto` itself. */
import { hash } from "node:crypto";

/** Returns lower-case hex. */
export const sha256 = (bytes: Uint8Array): string => hash("sha256", bytes, "hex");
