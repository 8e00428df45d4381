/**
 * Controls the terminal for `top`: alternate screen, raw key input, hidden cursor.
 *
 * N1: the terminal is restored however the process ends, except after SIGKILL.
 */
const ENTER = "\u001b[?1049h\u001b[?25l";
const LEAVE = "\u001b[?25h\u001b[?1049l";
const HOME = "\u001b[H";
const CLEAR_LINE = "\u001b[K";
const CLEAR_BELOW = "\u001b[J";

const COLUMNS_DEFAULT = 80;
const ROWS_DEFAULT = 24;

export class FullScreen implements Disposable {
  readonly #out: NodeJS.WriteStream;
  readonly #in: NodeJS.ReadStream;
  readonly #onKeys: (chunk: string) => void;
  readonly #onResize: () => void;
  #entered = false;

  constructor(
    out: NodeJS.WriteStream,
    input: NodeJS.ReadStream,
    handlers: { readonly keys: (chunk: string) => void; readonly resize: () => void },
  ) {
    this.#out = out;
    this.#in = input;
    this.#onKeys = handlers.keys;
    this.#onResize = handlers.resize;
    process.on("exit", this.#leave); // N1
    out.on("resize", this.#onResize);
    this.#enter();
    if (input.isTTY) input.setEncoding("utf8").on("data", this.#onKeys);
  }

  get size(): { readonly columns: number; readonly rows: number } {
    return { columns: this.#out.columns || COLUMNS_DEFAULT, rows: this.#out.rows || ROWS_DEFAULT };
  }

  draw(lines: readonly string[]): void {
    if (this.#entered)
      this.#out.write(
        `${HOME}${lines.map((line) => `${line}${CLEAR_LINE}`).join("\r\n")}${CLEAR_BELOW}`,
      );
  }

  /** Ctrl-Z: returns the terminal to the shell until SIGCONT arrives. */
  suspend(): void {
    this.#leave();
    process.once("SIGCONT", () => {
      this.#enter();
      this.#onResize();
    });
    process.kill(process.pid, "SIGTSTP");
  }

  #enter(): void {
    if (this.#entered) return;
    this.#entered = true;
    this.#out.write(ENTER);
    if (this.#in.isTTY) this.#in.setRawMode(true);
  }

  readonly #leave = (): void => {
    if (!this.#entered) return;
    this.#entered = false;
    if (this.#in.isTTY) this.#in.setRawMode(false);
    this.#out.write(LEAVE);
  };

  [Symbol.dispose](): void {
    this.#leave();
    process.off("exit", this.#leave);
    this.#out.off("resize", this.#onResize);
    this.#in.off("data", this.#onKeys);
    this.#in.pause();
  }
}
