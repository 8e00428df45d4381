/**
 * Replaces `#nats` in bundles for browsers (package.json, `imports`), so that they do not contain
 * the NATS client for Node.
 */
import { TriadError } from "@triad/protocol/words";
import type { Transport } from "../transport.ts";
import type { NatsOptions } from "./options.ts";

export function openNatsTransport(_options: NatsOptions): Promise<Transport> {
  return Promise.reject(
    new TriadError(
      "TRIAD_NOT_AVAILABLE",
      "A browser reaches a cluster over HTTP: use `url` with a coordinator's http:// address.",
    ),
  );
}
