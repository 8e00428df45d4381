import { eventually } from "@triad/testkit";

/** Pause between a client's tasks, which leaves the processors to the tested operation. */
const PAUSE_MS = 100;

/** Clients that each run one task after another until they are stopped. */
export class Load<T> implements Disposable {
  readonly ended: T[] = [];
  readonly #clients: Promise<readonly PromiseSettledResult<void>[]>;
  #on = true;

  constructor(clients: number, run: () => Promise<T>) {
    const client = async (): Promise<void> => {
      while (this.#on) {
        this.ended.push(await run());
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    this.#clients = Promise.allSettled(Array.from({ length: clients }, client));
  }

  /** Resolves when `count` more tasks have ended. */
  async more(count: number): Promise<void> {
    const goal = this.ended.length + count;
    await eventually(`${count} more tasks end`, () => this.ended.length >= goal);
  }

  /** Resolves when the last tasks have ended. Rejects if one failed. */
  async stop(): Promise<readonly T[]> {
    this[Symbol.dispose]();
    for (const client of await this.#clients) if (client.status === "rejected") throw client.reason;
    return this.ended;
  }

  /** Starts no further tasks. Also called if a test fails midway. */
  [Symbol.dispose](): void {
    this.#on = false;
  }
}

/** Runs `work` while clients run tasks, and returns its result. Rejects if a task failed. */
export async function underLoad<T>(
  clients: number,
  run: () => Promise<unknown>,
  work: () => Promise<T>,
): Promise<T> {
  using load = new Load(clients, run);
  const done = await work();
  await load.stop();
  return done;
}
