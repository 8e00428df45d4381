/**
 * Allocates vectors cheaply. An allocation takes longer than all arithmetic on a vector, so the
 * vectors of about one step share a buffer. With a larger buffer, one live vector would keep many
 * unused ones in memory.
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
