/**
 * Creates and checks the ids of tool calls. With `client.streamChat`, the model, the tool and the
 * browser all see the same id for a call, so the id must be unique and valid for every provider.
 */

/**
 * Returns an id of nine letters and digits, a form that all providers accept.
 * @param digest in hex
 */
export const createCallId = (digest: string): string =>
  `T${BigInt(`0x${digest}`).toString(36).slice(-8).padStart(8, "0")}`;

export const isCreatedCallId = (id: string): boolean => /^T[0-9a-z]{8}$/.test(id);

/**
 * Some model servers just number their calls, as in `call_0`, and reuse the id in later answers.
 */
export const isUniqueCallId = (id: string): boolean =>
  isCreatedCallId(id) || (/^[\w-]{20,128}$/.test(id) && !/_(?:\d{1,4}|[0-9a-f]{8})$/.test(id));
