/**
 * Lets an upload take longer than other requests, as long as its bytes keep coming. This is needed
 * because Node has one request timeout for all routes.
 */
import type { IncomingMessage } from "node:http";
import { REQUEST_TIMEOUT_MS } from "./http-limits.ts";

const uploads = new WeakMap<object, IncomingMessage>();

export function allowSlowBody(request: IncomingMessage): void {
  const { socket } = request;
  uploads.set(socket, request);
  let read = -1;
  const watch = setInterval(() => {
    // Destroys a stalled upload. If its buffer has bytes, the store is slow, and not the client.
    if (socket.bytesRead === read && request.readableLength === 0) request.destroy();
    if (request.complete || request.destroyed || socket.destroyed) clearInterval(watch);
    read = socket.bytesRead;
  }, REQUEST_TIMEOUT_MS).unref();
  request.once("end", () => {
    clearInterval(watch);
    // The connection may live on, and must not keep the request, whose URL names a user and a file.
    if (uploads.get(socket) === request) uploads.delete(socket);
  });
}

/** Whether this connection is sending an upload, to which the request timeout does not apply. */
export const isUploading = (socket: object): boolean => uploads.get(socket)?.complete === false;
