/** Arithmetic of vectors with equal lengths. */

export function dot(a: Float32Array, b: Float32Array): number {
  // Four sums, so that no addition waits for the one before.
  let s0 = 0;
  let s1 = 0;
  let s2 = 0;
  let s3 = 0;
  let i = 0;
  for (const end = a.length - 3; i < end; i += 4) {
    s0 += a[i]! * b[i]!;
    s1 += a[i + 1]! * b[i + 1]!;
    s2 += a[i + 2]! * b[i + 2]!;
    s3 += a[i + 3]! * b[i + 3]!;
  }
  for (; i < a.length; i++) s0 += a[i]! * b[i]!;
  return s0 + s1 + s2 + s3;
}

export function lengthOf(vector: Float32Array): number {
  return Math.sqrt(dot(vector, vector));
}

/** Changes `sum`, and returns it. */
export function addTo(sum: Float32Array, vector: Float32Array, times: number): Float32Array {
  for (let i = 0; i < sum.length; i++) sum[i]! += times * vector[i]!;
  return sum;
}

/** Gives the vector this length, and returns it. All zeros stay zeros. */
export function resize(vector: Float32Array, length: number = 1): Float32Array {
  const times = length / (lengthOf(vector) || 1);
  for (let i = 0; i < vector.length; i++) vector[i]! *= times;
  return vector;
}

/** 0 if one of them is all zeros. */
export function cosine(a: Float32Array, b: Float32Array): number {
  return dot(a, b) / (lengthOf(a) * lengthOf(b) || 1);
}

/** Reads the int8 form in which the log has a vector. The result has length 1. */
export function fromStored(bytes: Uint8Array): Float32Array {
  return resize(new Float32Array(new Int8Array(bytes.buffer, bytes.byteOffset, bytes.length)));
}

/** 0 up to `from`, 1 from `to` on, and a straight line in between. */
export function scaleToUnit(value: number, from: number, to: number): number {
  return Math.min(1, Math.max(0, (value - from) / (to - from)));
}
