/** Converts a signal to its command. */
import {
  encodeCanonical,
  isSignalName,
  type Json,
  limits,
  type SendSignal,
  SIGNAL_NAME_RULE,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { sha256 } from "../../sha256.ts";

/** @throws TriadError TRIAD_BAD_REQUEST, TRIAD_BODY_TOO_LARGE */
export function createSignalCommand(space: string, name: string, value: Json): SendSignal {
  if (!isSignalName(name))
    throw new TriadError("TRIAD_BAD_REQUEST", `A signal's name must be ${SIGNAL_NAME_RULE}.`);
  const data = JSON.stringify(value);
  const bytes = utf8Length(data);
  const bytesMax = limits.SIGNAL_BYTES_MAX;
  if (bytes > bytesMax) {
    const message = `The signal's data has ${bytes} bytes; at most ${bytesMax} are allowed.`;
    throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { bytes, bytesMax });
  }
  const digest = sha256(encodeCanonical(JSON.parse(data)));
  return { type: "SendSignal", space, name, data, digest };
}
