/**
 * The body of a response, for code that does not keep the response itself. Node's `fetch` cancels a
 * body without a reader when its response is garbage collected, and the body then reads as empty.
 */
export function takeBody({ body }: Response): ReadableStream<Uint8Array<ArrayBuffer>> | null {
  return body?.pipeThrough(new TransformStream()) ?? null;
}
