/**
 * Warns about chat requests that have no `user`. They work in `triad dev`, where a route needs no
 * API key, but a production key with only the permission `chat` rejects them.
 */
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import type { StoredChat } from "./stored/stored-chat.ts";

const WARNING =
  "a chat request came without a user. In production, a key with only the permission `chat` rejects it with TRIAD_USER_MISSING. " +
  "Pass `user`, and give each guest an id of their own, for example in a cookie";

/** Each coordinator warns only once. */
const warned = new WeakSet<AdapterPorts>();

export function warnOfGuest(ports: AdapterPorts, { request }: AdapterCall, chat: StoredChat): void {
  if (ports.isDev && chat.user === undefined && !warned.has(ports)) {
    warned.add(ports);
    request.log.warn(WARNING);
  }
}
