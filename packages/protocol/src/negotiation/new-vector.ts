/**
 * Makes vectors. Allocating one takes longer than all arithmetic on it, so those of about one step
 * share a buffer. More would keep each other in memory.
 */
const VECTORS_A_BUFFER = 4;

let buffer = new ArrayBuffer(0);
let used = 0;

/** All zeros. */
export function newVector(length: number): Float32Array {
  const bytes = length * Float32Array.BYTES_PER_ELEMENT;
  if (used + bytes > buffer.byteLength) {
    buffer = new ArrayBuffer(VECTORS_A_BUFFER * bytes);
    used = 0;
  }
  used += bytes;
  return new Float32Array(buffer, used - bytes, length);
}
