/**
 * Decides which line of a batch is submitted next. Pure: the caller reports accepted and ended
 * lines, and asks for the next one.
 *
 * - S1: At most `concurrency` lines run at once.
 * - S2: A line is given out only after every earlier line of its conversation was accepted or
 *   rejected, so that the cluster gets them in order.
 * - S3: Of the lines that may run, the first one in the file is next.
 * - S4: A conversation has at most PER_CONVERSATION lines in the cluster. The cluster runs them one
 *   after another, so more would only take slots from other conversations.
 */

/** One runs and one waits, so that the conversation is never idle for a round trip. */
export const PER_CONVERSATION = 2;

export interface Schedulable {
  readonly line: number;
  readonly conversation?: string;
}

interface Conversation<T> {
  readonly waiting: T[];
  /** Index in `waiting` of the next line to give out. */
  next: number;
  running: number;
  /** A line was given out, and the cluster has not answered yet. */
  submitting: boolean;
  /** The conversation's next line is in the heap. */
  listed: boolean;
}

export class Schedule<T extends Schedulable> {
  readonly #concurrency: number;
  /** Lines without a conversation, in the file's order. */
  readonly #independentLines: T[] = [];
  #nextIndependent = 0;
  readonly #conversations = new Map<string, Conversation<T>>();
  /** The next lines of conversations that may run: a binary heap ordered by line number. */
  readonly #heap: T[] = [];
  #running = 0;
  #left = 0;

  /** `lines` must be in the file's order. */
  constructor(lines: readonly T[], concurrency: number) {
    this.#concurrency = concurrency;
    for (const line of lines) {
      this.#left++;
      if (line.conversation === undefined) {
        this.#independentLines.push(line);
        continue;
      }
      const known = this.#conversations.get(line.conversation);
      if (known !== undefined) known.waiting.push(line);
      else
        this.#conversations.set(line.conversation, {
          waiting: [line],
          next: 0,
          running: 0,
          submitting: false,
          listed: false,
        });
    }
    for (const conversation of this.#conversations.values()) this.#enqueueIfReady(conversation);
  }

  get running(): number {
    return this.#running;
  }

  /** Lines that were not given out yet. */
  get left(): number {
    return this.#left;
  }

  /** The next line to submit. Undefined if none may run until another line is accepted or ends. */
  next(): T | undefined {
    if (this.#running >= this.#concurrency) return undefined; // S1
    const independent = this.#independentLines[this.#nextIndependent];
    const head = this.#heap[0];
    // S3.
    const line =
      head === undefined || (independent !== undefined && independent.line < head.line)
        ? independent
        : head;
    if (line === undefined) return undefined;
    this.#running++;
    this.#left--;
    if (line === independent) {
      this.#nextIndependent++;
      return line;
    }
    this.#takeHead();
    const conversation = this.#findConversation(line);
    if (conversation !== undefined) {
      conversation.listed = false;
      conversation.next++;
      conversation.running++;
      conversation.submitting = true;
    }
    return line;
  }

  /** Call this when the cluster has accepted the line or rejected it permanently. */
  accepted(line: T): void {
    const conversation = this.#findConversation(line);
    if (conversation === undefined) return;
    conversation.submitting = false;
    this.#enqueueIfReady(conversation);
  }

  /** Call this when the line has its result. */
  ended(line: T): void {
    this.#running--;
    const conversation = this.#findConversation(line);
    if (conversation === undefined) return;
    conversation.running--;
    this.#enqueueIfReady(conversation);
  }

  #findConversation(line: T): Conversation<T> | undefined {
    return line.conversation === undefined ? undefined : this.#conversations.get(line.conversation);
  }

  /** Puts the conversation's next line into the heap, if rules S2 and S4 allow it to run. */
  #enqueueIfReady(conversation: Conversation<T>): void {
    const next = conversation.waiting[conversation.next];
    if (
      next === undefined ||
      conversation.listed ||
      conversation.submitting ||
      conversation.running >= PER_CONVERSATION
    )
      return;
    conversation.listed = true;
    this.#insert(next);
  }

  #insert(line: T): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const above = (at - 1) >> 1;
      const parent = heap[above];
      if (parent === undefined || parent.line < line.line) break;
      heap[at] = parent;
      at = above;
    }
    heap[at] = line;
  }

  #takeHead(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let at = 0;
    for (;;) {
      const left = heap[2 * at + 1];
      const right = heap[2 * at + 2];
      const [below, child] =
        right !== undefined && left !== undefined && right.line < left.line
          ? [2 * at + 2, right]
          : [2 * at + 1, left];
      if (child === undefined || child.line > last.line) break;
      heap[at] = child;
      at = below;
    }
    heap[at] = last;
  }
}
