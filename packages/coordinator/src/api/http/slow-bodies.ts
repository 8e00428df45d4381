/**
 * Lets an upload take longer than other requests, as long as its bytes keep coming. Node has one
 * time limit for all routes.
 */
import type { IncomingMessage } from "node:http";
import { REQUEST_TIMEOUT_MS } from "./http-limits.ts";

const uploads = new WeakMap<object, IncomingMessage>();

export function allowSlowBody(request: IncomingMessage): void {
  const { socket } = request;
  uploads.set(socket, request);
  let read = -1;
  const watch = setInterval(() => {
    // With bytes in its buffer, the request waits for the store.
    if (socket.bytesRead === read && request.readableLength === 0) request.destroy();
    if (request.complete || request.destroyed || socket.destroyed) clearInterval(watch);
    read = socket.bytesRead;
  }, REQUEST_TIMEOUT_MS).unref();
  request.once("end", () => {
    clearInterval(watch);
    // The connection may live on, and the request's address names a user and a file.
    if (uploads.get(socket) === request) uploads.delete(socket);
  });
}

/** Whether the time limit of requests does not apply to what this connection is sending. */
export const isUploading = (socket: object): boolean => uploads.get(socket)?.complete === false;
