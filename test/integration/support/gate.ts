/**
 * A file that does not exist until the test opens the gate. A step that gets it as `waitFor` runs
 * until then, however slow the machine is.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export class Gate implements Disposable {
  readonly #folder: string = mkdtempSync(join(tmpdir(), "triad gate "));
  readonly file: string = join(this.#folder, "open");

  open(): void {
    writeFileSync(this.file, "");
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
