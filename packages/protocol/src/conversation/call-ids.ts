/** Behind `client.streamChat`, a call has one id for the model, the tool and the page. */

/** Nine letters and digits, which all providers take. @param digest in hex */
export const createCallId = (digest: string): string =>
  `T${BigInt(`0x${digest}`).toString(36).slice(-8).padStart(8, "0")}`;

export const isCreatedCallId = (id: string): boolean => /^T[0-9a-z]{8}$/.test(id);

/** Some servers count their calls, as in `call_0`. Such an id comes again in a later answer. */
export const isUniqueCallId = (id: string): boolean =>
  isCreatedCallId(id) || (/^[\w-]{20,128}$/.test(id) && !/_(?:\d{1,4}|[0-9a-f]{8})$/.test(id));
