/**
 * Texts in UTF-8. The runtime's encoder is declared here, because this package also runs in
 * browsers.
 */
declare const TextEncoder: new () => {
  encodeInto(text: string, into: Uint8Array): { readonly written: number };
};

export const utf8: InstanceType<typeof TextEncoder> = new TextEncoder();

const BEYOND_ASCII = /[\u0080-\uffff]/;

/** Length of a string in UTF-8 bytes. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  // The search is much faster than the loop, but slow to begin.
  const first = bytes < 64 ? 0 : text.search(BEYOND_ASCII);
  if (first === -1) return bytes;
  for (let i = first; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 0x80) continue;
    if (code < 0x800) bytes += 1;
    else if (code >= 0xd800 && code <= 0xdbff && i + 1 < text.length) {
      const low = text.charCodeAt(i + 1);
      if (low >= 0xdc00 && low <= 0xdfff) {
        bytes += 2;
        i++;
      } else bytes += 2;
    } else bytes += 2;
  }
  return bytes;
}

/** The text in UTF-8. */
export function utf8Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text));
  utf8.encodeInto(text, bytes);
  return bytes;
}
