/**
 * Shows progress on stderr. A terminal gets a bar with a status text. Elsewhere, there is a line
 * for every 10 % and after 15 s without one.
 */
import { styleText } from "node:util";

const BAR_CELLS = 28;
const REDRAW_MS = 120;
/**
 * A small model on the processor can take minutes for 10 %. A line in between shows that the run is
 * still alive.
 */
const SILENCE_MS = 15_000;

export class Progress {
  private readonly total: number;
  /** What is counted, for example "dialogues". */
  private readonly unit: string;
  private done = 0;
  private lastDrawMs = 0;
  private lastTenth = -1;
  private line = "";
  private readonly tty: boolean = process.stderr.isTTY === true;

  constructor(total: number, unit: string) {
    this.total = total;
    this.unit = unit;
  }

  say(text: string): void {
    this.clear();
    process.stderr.write(`${text}\n`);
  }

  live(line: string): void {
    this.line = line;
    this.draw(false);
  }

  step(): void {
    this.done++;
    this.draw(this.done >= this.total);
  }

  finish(): void {
    this.draw(true);
    if (this.tty) process.stderr.write("\n");
  }

  private clear(): void {
    if (this.tty) process.stderr.write("\r\u001b[K");
  }

  private draw(force: boolean): void {
    const share = this.total === 0 ? 1 : Math.min(1, this.done / this.total);
    const now = performance.now();
    if (!this.tty) {
      const tenth = Math.floor(share * 10);
      if (tenth === this.lastTenth && now - this.lastDrawMs < SILENCE_MS) return;
      this.lastTenth = tenth;
      this.lastDrawMs = now;
      process.stderr.write(`  ${this.done}/${this.total} ${this.unit}  ${this.line}\n`);
      return;
    }
    if (!force && now - this.lastDrawMs < REDRAW_MS) return;
    this.lastDrawMs = now;
    const cells = Math.round(share * BAR_CELLS);
    const bar =
      styleText("cyan", "█".repeat(cells)) + styleText("dim", "░".repeat(BAR_CELLS - cells));
    process.stderr.write(`\r\u001b[K${bar} ${this.done}/${this.total}  ${this.line}`);
  }
}
