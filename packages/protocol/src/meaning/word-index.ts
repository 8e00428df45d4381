/**
 * Finds the number of a line in a text with one word on each line. Each process builds this for
 * 54,000 words when it starts. A `Map` needs a string and an entry for each word, and takes several
 * times as long to fill. So this is a hash table of line numbers, with linear probing.
 */

const LINE_FEED = 10;

const mix = (hash: number, code: number): number => Math.imul(hash ^ code, 0x01000193);

export class WordIndex {
  private readonly text: string;
  /** Where each line begins. The last element is the end of the text. */
  private readonly starts: Uint32Array;
  /** A line's number plus 1, or 0 in a free slot. At most half of the slots are used. */
  private readonly slots: Uint32Array;

  /** @param words `count` different words, separated by line feeds */
  constructor(words: string, count: number) {
    this.text = `${words}\n`;
    this.starts = new Uint32Array(count + 1);
    this.slots = new Uint32Array(2 * count + 1);
    const { text, starts, slots } = this;
    for (let at = 0, line = 0, hash = 0; at < text.length && line < count; at++) {
      const code = text.charCodeAt(at);
      if (code !== LINE_FEED) {
        hash = mix(hash, code);
        continue;
      }
      let slot = (hash >>> 1) % slots.length;
      while (slots[slot] !== 0) slot = (slot + 1) % slots.length;
      slots[slot] = ++line;
      starts[line] = at + 1;
      hash = 0;
    }
  }

  get(word: string): number | undefined {
    const { text, starts, slots } = this;
    let hash = 0;
    for (let at = 0; at < word.length; at++) hash = mix(hash, word.charCodeAt(at));
    for (
      let slot = (hash >>> 1) % slots.length;
      slots[slot] !== 0;
      slot = (slot + 1) % slots.length
    ) {
      const line = slots[slot]! - 1;
      const start = starts[line]!;
      if (starts[line + 1] === start + word.length + 1 && text.startsWith(word, start)) return line;
    }
    return undefined;
  }

  has(word: string): boolean {
    return this.get(word) !== undefined;
  }
}
