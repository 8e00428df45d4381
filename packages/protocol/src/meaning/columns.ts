/**
 * A fast, approximate search among thousands of vectors, for teams with many agents. The vectors
 * are stored by dimension (in columns), so a search can read only the dimensions in which the
 * text's vector is largest.
 */

const DIMENSIONS_READ = 64;

export class Columns {
  private readonly rows: number;
  private readonly values: Int8Array;

  constructor(rows: number, dim: number) {
    this.rows = rows;
    this.values = new Int8Array(rows * dim);
  }

  /** @param vector of length 1 */
  set(row: number, vector: Float32Array): void {
    for (let i = 0; i < vector.length; i++) this.values[i * this.rows + row] = 127 * vector[i]!;
  }

  /**
   * Returns one approximate cosine for each row. They are not scaled, so only their order counts.
   */
  roughCosines(text: Float32Array): Int32Array {
    const { rows, values } = this;
    const sums = new Int32Array(rows);
    const weakest = text.map(Math.abs).sort().at(-DIMENSIONS_READ) ?? 0;
    for (let i = 0; i < text.length; i++) {
      const weight = Math.round(1_024 * text[i]!);
      if (weight === 0 || Math.abs(text[i]!) < weakest) continue;
      for (let row = 0, at = i * rows; row < rows; row++, at++)
        sums[row]! += Math.imul(weight, values[at]!);
    }
    return sums;
  }
}
