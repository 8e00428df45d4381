/** Reads the credentials for NATS. */
import { readFileSync } from "node:fs";
import { TriadError } from "@triad/protocol";

/** They override credentials in the URL (`nats://user:pass@host`). */
export interface NatsCredentials {
  readonly user?: string;
  readonly pass?: string;
  readonly token?: string;
  /** Path of a .creds file. */
  readonly credsFile?: string;
}

/** @throws TriadError TRIAD_NATS_UNAUTHORIZED if the file can't be read */
export function readCredentials({ credsFile, ...credentials }: NatsCredentials): {
  readonly credentials: Omit<NatsCredentials, "credsFile">;
  readonly creds?: Uint8Array;
} {
  if (credsFile === undefined) return { credentials };
  try {
    return { credentials, creds: readFileSync(credsFile) };
  } catch (cause) {
    throw new TriadError(
      "TRIAD_NATS_UNAUTHORIZED",
      `the credentials file ${credsFile} cannot be read`,
      undefined,
      { cause },
    );
  }
}
