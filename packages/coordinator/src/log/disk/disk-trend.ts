/**
 * Estimates how fast a disk fills up, from hourly samples of the last week. They are kept in a file,
 * so that a restart does not silence the warning.
 */
import { existsSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";

const HOUR_MS = 3_600_000;
const DAY_MS: number = 24 * HOUR_MS;
const SAMPLES_MAX: number = 7 * 24;

interface Sample {
  readonly at: number;
  readonly bytes: number;
}

export class DiskTrend {
  /** 0 if the use does not grow, and in the first hour. */
  bytesPerDay: number;
  private readonly file: string;
  private samples: readonly Sample[];

  constructor(file: string) {
    this.file = file;
    // A line that a crash has cut off does not match.
    const lines = (existsSync(file) ? readFileSync(file, "utf8") : "").matchAll(/^(\d+) (\d+)\n/gm);
    this.samples = Array.from(lines, ([, at, bytes]) => ({ at: Number(at), bytes: Number(bytes) }));
    this.bytesPerDay = estimateGrowth(this.samples);
  }

  async note(at: number, bytes: number): Promise<void> {
    if (Math.abs(at - (this.samples.at(-1)?.at ?? -Infinity)) < HOUR_MS) return;
    const earlier = this.samples.filter((sample) => sample.at < at);
    this.samples = [...earlier, { at: Math.floor(at), bytes }].slice(-SAMPLES_MAX);
    this.bytesPerDay = estimateGrowth(this.samples);
    await writeFile(this.file, this.samples.map((one) => `${one.at} ${one.bytes}\n`).join(""), {
      mode: 0o600,
    });
  }
}

/** The median over whole days, so that neither a night nor one large removal hides the growth. */
function estimateGrowth(samples: readonly Sample[]): number {
  const rates = samples.flatMap((from, n) => {
    const dayLater = samples.find(({ at }) => at >= from.at + DAY_MS);
    const to = dayLater ?? (n === 0 ? samples.at(-1) : undefined);
    return to === undefined || to === from
      ? []
      : ((to.bytes - from.bytes) * DAY_MS) / (to.at - from.at);
  });
  return Math.max(0, rates.sort((a, b) => a - b)[Math.floor(rates.length / 2)] ?? 0);
}
