/**
 * Passes a model's tokens to a chat agent's `streamText` in batches, at the ticks of live-pace.ts.
 * Each token passes through about twenty web streams there, which is much cheaper for several
 * tokens in a row. This adds no delay for the browser, because its chunks are sent at the same
 * ticks.
 */
import type { PartQueue } from "../ports.ts";
import { FIRST_PIECES, type LivePace } from "./live-pace.ts";

export class PacedParts<Part> implements PartQueue<Part> {
  private readonly pace: LivePace;
  private readonly pass: (part: Part) => void;
  private readonly held: Part[] = [];
  /** The parts since the stream began, paused, or had a part that may not wait. */
  private count = 0;

  constructor(pace: LivePace, pass: (part: Part) => void) {
    this.pace = pace;
    this.pass = pass;
  }

  add(part: Part, mayWait: boolean): void {
    this.held.push(part);
    if (!mayWait) {
      this.flush();
    } else if (++this.count <= FIRST_PIECES) {
      this.passHeld();
    } else {
      this.pace.hold("parse", this.tick);
    }
  }

  flush(): void {
    this.count = 0;
    this.pace.release("parse", this.tick);
    this.passHeld();
  }

  private readonly tick = (): void => {
    if (this.held.length === 0) {
      this.flush();
    } else {
      this.passHeld();
    }
  };

  private passHeld(): void {
    for (const part of this.held.splice(0)) {
      this.pass(part);
    }
  }
}
