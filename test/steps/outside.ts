/** The services that random steps call. The ledger is the truth about what was really done. */
export class Outside {
  /** Label of a deed → the keys with which it was done, and not undone since. */
  readonly ledger: Map<string, Set<string>> = new Map();
  /** The deeds that were undone at some time. */
  readonly undone: Set<string> = new Set();
  /** A person has mended everything that made calls fail. */
  isMended = false;
  private readonly tries = new Map<string, number>();
  /** Task → the deeds that its latest start has reached. */
  private readonly reached = new Map<string, Set<string>>();

  /**
   * Deeds within a race. If it ended in an error, the next attempt can have another winner, and
   * what the race did stays.
   */
  private readonly raced = new Set<string>();

  begins(task: string): void {
    this.reached.set(task, new Set());
  }

  reaches(task: string, label: string, isRaced: boolean): void {
    (isRaced ? this.raced : this.reached.get(task))?.add(label);
  }

  /** The deeds that count now. */
  get done(): readonly string[] {
    return [...this.ledger.keys()].toSorted();
  }

  /** The deeds that no task knows of any more. */
  get forgotten(): readonly string[] {
    const known = new Set([this.raced, ...this.reached.values()].flatMap((labels) => [...labels]));
    return this.done.filter((label) => !known.has(label));
  }

  get repeated(): readonly string[] {
    return [...this.ledger].filter(([, keys]) => keys.size > 1).map(([label]) => label);
  }

  /** @param losses how often the deed is done, but its answer is lost */
  async does(
    label: string,
    key: string,
    { ms, refusals, losses }: Readonly<Record<"ms" | "refusals" | "losses", number>>,
  ): Promise<string> {
    if (this.fails(label, refusals)) throw new Error("refused");
    this.ledger.set(label, (this.ledger.get(label) ?? new Set()).add(key));
    await new Promise((resolve) => (ms === 0 ? setImmediate(resolve) : setTimeout(resolve, ms)));
    if (this.fails(`answer of ${label}`, losses))
      throw new DOMException("no answer came", "TimeoutError");
    return `done ${sumOf(label) % 7}`;
  }

  /** @param key undoes only what was done with it */
  undoes(label: string, key?: string): void {
    const keys = this.ledger.get(label);
    if (key !== undefined) keys?.delete(key);
    if (key !== undefined && keys?.size !== 0) return;
    this.ledger.delete(label);
    this.undone.add(label);
  }

  /** A person who is asked to undo a deed does so. */
  undoesByHand(input: string | undefined): void {
    this.undoes((JSON.parse(input ?? "{}") as { readonly label?: string }).label ?? "");
  }

  /** @param times `Infinity`: nobody can mend it */
  fails(what: string, times: number): boolean {
    const tried = this.tries.get(what) ?? 0;
    this.tries.set(what, tried + 1);
    return tried < times && (times === Number.POSITIVE_INFINITY || !this.isMended);
  }
}

export function sumOf(text: string): number {
  let sum = 0;
  for (const letter of text) sum = (sum * 31 + letter.charCodeAt(0)) % 1_000_003;
  return sum;
}
