/**
 * Supports the `Idempotency-Key` header. Many clients send the key there instead of in the body.
 */
import { limits, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { z } from "zod";

const NAME = "idempotency-key";

/** For every route whose body has `idempotencyKey`. Other headers are not checked. */
export const keyHeadersSchema: z.ZodType<{ readonly [NAME]?: string | undefined }> = z.looseObject({
  [NAME]: z
    .string()
    .describe(
      `The same as \`idempotencyKey\` in the body, 1 to ${limits.KEY_LENGTH_MAX} characters: a repeated request gets the same answer and has no further effect.`,
    )
    .optional(),
});

/**
 * Returns the key, or undefined without the header. Throws TRIAD_BAD_REQUEST if the header is
 * invalid or occurs twice.
 */
function readKeyHeader({ headers, raw }: FastifyRequest): string | undefined {
  const header = headers[NAME];
  if (header === undefined) return undefined;
  // Node joins repeated headers with a comma, which a key may contain too.
  if (raw.rawHeaders.filter((word, i) => i % 2 === 0 && word.toLowerCase() === NAME).length > 1)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "The header Idempotency-Key occurs more than once. Send it once.",
    );
  const key = String(header).replace(/^"(.*)"$/, "$1");
  if (key === "" || key.length > limits.KEY_LENGTH_MAX)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `The header Idempotency-Key must have 1 to ${limits.KEY_LENGTH_MAX} characters.`,
    );
  return key;
}

/**
 * Adds the header's key to the body. Also throws TRIAD_BAD_REQUEST if header and body have
 * different keys.
 */
export function withIdempotencyKey<T extends { readonly idempotencyKey?: string }>(
  request: FastifyRequest,
  body: T,
): T {
  const key = readKeyHeader(request);
  if (key === undefined) return body;
  if (body.idempotencyKey !== undefined && body.idempotencyKey !== key)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "The header Idempotency-Key and the field idempotencyKey differ. Send only one of them.",
    );
  return { ...body, idempotencyKey: key };
}

/** For a route that creates something new on each call unless the body has an `id`. */
export function refuseKeyWithoutId(request: FastifyRequest, id: string | undefined): void {
  if (id !== undefined || readKeyHeader(request) === undefined) return;
  const message =
    "Set `id` in the body instead of Idempotency-Key. The same request with the same `id` gets the same answer.";
  throw new TriadError("TRIAD_BAD_REQUEST", message);
}
