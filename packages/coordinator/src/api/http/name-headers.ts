/**
 * Reads the headers that name a user and a chat. A header can only hold ASCII, so other characters
 * are percent-encoded. An empty header counts as absent.
 */
import type { IncomingHttpHeaders } from "node:http";
import { limits, TriadError } from "@triad/protocol";

export const USER_HEADER = "triad-user";

/** @throws TriadError TRIAD_BAD_REQUEST */
export function headerName(
  headers: IncomingHttpHeaders,
  header: string,
  lengthMax: number,
): string | undefined {
  let name: string;
  try {
    name = decodeURIComponent(String(headers[header] ?? ""));
  } catch (cause) {
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `The header ${header} must be percent-encoded. Write % as %25.`,
      undefined,
      { cause },
    );
  }
  if (name.length > lengthMax)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `The header ${header} may have at most ${lengthMax} characters.`,
    );
  return name === "" ? undefined : name;
}

export const userIn = (headers: IncomingHttpHeaders): string | undefined =>
  headerName(headers, USER_HEADER, limits.NAME_LENGTH_MAX) ??
  headerName(headers, "x-openwebui-user-id", limits.NAME_LENGTH_MAX);
