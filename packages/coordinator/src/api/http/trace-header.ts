/** Reads the header `traceparent` of W3C Trace Context. */
import type { IncomingHttpHeaders } from "node:http";

const FORM = /^(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?=$|-)/;

/** As the standard requires, a malformed header is ignored. */
export function traceOf({ traceparent: header }: IncomingHttpHeaders): {
  readonly traceparent?: string;
} {
  const [traceparent] = FORM.exec(String(header)) ?? [];
  return traceparent === undefined ? {} : { traceparent };
}
