/** Converts a signal to its command. */
import {
  checkValueSize,
  encodeCanonical,
  isSignalName,
  type Json,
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
  checkValueSize("The signal's data has", utf8Length(data));
  const digest = sha256(encodeCanonical(JSON.parse(data)));
  return { type: "SendSignal", space, name, data, digest };
}
