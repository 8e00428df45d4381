import { describe, expect, it } from "vitest";
import { recordBytes } from "../../src/log/disk/wal/wal-record.ts";
import {
  append,
  bench,
  entry,
  everything,
  FIRST_SEGMENT,
  FOLDER,
  filled,
  SECOND_SEGMENT,
  settle,
} from "./wal-fixture.ts";

/**
 * The first batch has a header record, a hard state and a `batch` record. Each one written by
 * `filled` has an entry, a hard state and a `batch` record.
 */
const FIRST_BATCH_BYTES = recordBytes(16) + recordBytes(8) + recordBytes(0);
const BATCH_BYTES = recordBytes(8) + recordBytes(8) + recordBytes(0);
const batchOffset = (index: number): number => FIRST_BATCH_BYTES + (index - 1) * BATCH_BYTES;

describe("recovery after an incomplete write", () => {
  it("removes a damaged record in the last batch, and continues from there", () => {
    const target = bench();
    filled(target, 5);
    target.disk.flipByte(FIRST_SEGMENT, batchOffset(5) + 44);
    const log = target.open();
    expect(log.lastIndex()).toBe(4);
    expect(log.tailWasCut).toBe(true);
    append(log, [entry(5, 2)], { term: 2, vote: 2, commit: 4 });
    settle(target.queue);
    target.crash();
    const again = target.open();
    expect(everything(again).at(-1)).toEqual(entry(5, 2));
    expect(again.tailWasCut).toBe(false);
  });

  it("removes a batch whose end mark is missing", () => {
    const target = bench();
    filled(target, 3);
    const bytes = target.disk.contentOf(FIRST_SEGMENT);
    bytes.fill(0, batchOffset(4) - recordBytes(0));
    target.disk.put(FIRST_SEGMENT, bytes);
    expect(target.open().lastIndex()).toBe(2);
  });

  it("removes the last batch wherever it was cut, and never an earlier one", () => {
    for (let cut = batchOffset(3); cut < batchOffset(4); cut++) {
      const target = bench();
      filled(target, 3);
      const bytes = target.disk.contentOf(FIRST_SEGMENT);
      bytes.fill(0, cut);
      target.disk.put(FIRST_SEGMENT, bytes);
      const last = target.open().lastIndex();
      // The last bytes of the `batch` record are the high bytes of small numbers, so they are zero
      // anyway, and a cut among them changes nothing.
      expect(last, `cut at ${cut}`).toBeGreaterThanOrEqual(2);
      if (cut < batchOffset(4) - recordBytes(0)) expect(last, `cut at ${cut}`).toBe(2);
    }
  });

  it("removes a segment whose first batch never became durable", () => {
    const target = bench();
    filled(target, 2);
    target.disk.put(SECOND_SEGMENT, new Uint8Array(16_384));
    const log = target.open();
    expect(log.lastIndex()).toBe(2);
    expect(target.disk.paths()).not.toContain(SECOND_SEGMENT);
  });

  it("ignores garbage in unused space if a later segment proves that nothing is missing", () => {
    const target = bench();
    filled(target, 60, { bytes: 600 });
    target.disk.flipByte(FIRST_SEGMENT, 16_384 - 8);
    expect(target.open().lastIndex()).toBe(60);
  });
});

describe("recovery of a damaged log", () => {
  const refusal = (
    damage: (target: ReturnType<typeof bench>) => void,
    options: { count?: number; bytes?: number } = {},
  ): unknown => {
    const target = bench();
    filled(target, options.count ?? 6, options.bytes === undefined ? {} : { bytes: options.bytes });
    damage(target);
    try {
      target.open();
      return "opened";
    } catch (error) {
      return error;
    }
  };

  it("names the file and the position of a changed bit in an earlier batch", () => {
    for (let index = 1; index <= 5; index++) {
      for (const inside of [0, 4, 9, 12, 16, 30, 41, 47]) {
        const offset = batchOffset(index);
        const error = refusal(({ disk }) => disk.flipByte(FIRST_SEGMENT, offset + inside, 0x10));
        expect(error, `batch ${index} byte ${inside}`).toMatchObject({
          code: "TRIAD_STORE_CORRUPT",
          details: { file: FIRST_SEGMENT, offset },
        });
        expect(error).toMatchObject({
          message: expect.stringContaining(`damaged at byte ${offset}`),
        });
      }
    }
  });

  it("refuses any changed byte before the last batch", () => {
    const target = bench();
    filled(target, 4);
    const end = batchOffset(4);
    for (let offset = 0; offset < end; offset++) {
      target.disk.flipByte(FIRST_SEGMENT, offset, 0x01);
      expect(() => target.open(), `byte ${offset}`).toThrow(
        expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
      );
      target.disk.flipByte(FIRST_SEGMENT, offset, 0x01);
    }
    expect(target.open().lastIndex()).toBe(4);
  });

  it("refuses zeros in place of a batch", () => {
    const error = refusal(({ disk }) => {
      const bytes = disk.contentOf(FIRST_SEGMENT);
      bytes.fill(0, batchOffset(2), batchOffset(3));
      disk.put(FIRST_SEGMENT, bytes);
    });
    expect(error).toMatchObject({ code: "TRIAD_STORE_CORRUPT" });
  });

  it("refuses a valid earlier batch in the place of a later one", () => {
    const error = refusal(({ disk }) => {
      const bytes = disk.contentOf(FIRST_SEGMENT);
      bytes.copyWithin(batchOffset(3), batchOffset(2), batchOffset(3));
      disk.put(FIRST_SEGMENT, bytes);
    });
    expect(error).toMatchObject({
      code: "TRIAD_STORE_CORRUPT",
      message: expect.stringContaining("does not continue the log"),
    });
  });

  it("refuses an old block of another log with the same indexes", () => {
    const other = bench(2);
    const log = other.open({ bootstrap: true });
    for (let index = 1; index <= 6; index++) {
      append(log, [entry(index, 3)], { term: 3, vote: 2, commit: 0 });
      settle(other.queue);
    }
    const stale = other.disk.contentOf(FIRST_SEGMENT).subarray(batchOffset(3), batchOffset(4));
    const error = refusal(({ disk }) => {
      const bytes = disk.contentOf(FIRST_SEGMENT);
      bytes.set(stale, batchOffset(3));
      disk.put(FIRST_SEGMENT, bytes);
    });
    expect(error).toMatchObject({ code: "TRIAD_STORE_CORRUPT" });
  });

  it("refuses a missing or exchanged segment", () => {
    const options = { count: 80, bytes: 600 };
    expect(refusal(({ disk }) => disk.lose(FIRST_SEGMENT), options)).toMatchObject({
      code: "TRIAD_STORE_CORRUPT",
    });
    expect(refusal(({ disk }) => disk.lose(SECOND_SEGMENT), options)).toMatchObject({
      code: "TRIAD_STORE_CORRUPT",
    });
    const exchanged = refusal(
      ({ disk }) => disk.put(SECOND_SEGMENT, disk.contentOf(FIRST_SEGMENT)),
      options,
    );
    expect(exchanged).toMatchObject({ code: "TRIAD_STORE_CORRUPT" });
  });

  it("refuses a log that ends before the applied index", () => {
    const target = bench();
    filled(target, 3);
    const log = target.open();
    expect(() => log.noteApplied(4)).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
    );
    log.noteApplied(3);
    expect(log.initialState().hardState.commit).toBe(3);
  });

  it("refuses an empty folder without a bootstrap", () => {
    expect(() => bench().open()).toThrow(
      expect.objectContaining({
        code: "TRIAD_STORE_EMPTY",
        message: expect.stringContaining(FOLDER),
      }),
    );
    expect(bench().open({ bootstrap: true }).pristine).toBe(true);
  });
});

describe("the seal after the last batch", () => {
  /**
   * A log with one durable batch per entry and a seal if the clock has reached it. Then the power
   * fails.
   */
  const sealed = (count: number): ReturnType<typeof bench> => {
    const target = bench();
    filled(target, count, { seals: true });
    target.crash();
    return target;
  };

  it("is written once, and has no content", () => {
    const target = sealed(3);
    const log = target.open();
    expect([log.lastIndex(), log.tailWasCut]).toEqual([3, false]);
    const bytes = target.disk.contentOf(FIRST_SEGMENT);
    const end = batchOffset(4) + recordBytes(0);
    expect(bytes.subarray(batchOffset(4), end).some((byte) => byte !== 0)).toBe(true);
    expect(bytes.subarray(end).every((byte) => byte === 0)).toBe(true);
  });

  it("distinguishes damage in the last batch from an incomplete write", () => {
    const target = sealed(4);
    for (let offset = batchOffset(4); offset < batchOffset(5); offset++) {
      target.disk.flipByte(FIRST_SEGMENT, offset, 0x04);
      expect(() => target.open(), `byte ${offset}`).toThrow(
        expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
      );
      target.disk.flipByte(FIRST_SEGMENT, offset, 0x04);
    }
    const zeros = target.disk.contentOf(FIRST_SEGMENT);
    zeros.fill(0, batchOffset(4), batchOffset(5));
    target.disk.put(FIRST_SEGMENT, zeros);
    expect(() => target.open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }));
  });

  it("can be damaged without a loss of entries", () => {
    const target = sealed(4);
    for (let offset = batchOffset(5); offset < batchOffset(5) + recordBytes(0); offset++) {
      target.disk.flipByte(FIRST_SEGMENT, offset, 0x04);
      expect(target.open().lastIndex(), `byte ${offset}`).toBe(4);
      target.kill();
      target.disk.put(FIRST_SEGMENT, sealed(4).disk.contentOf(FIRST_SEGMENT));
    }
  });

  it("protects a vote too, which is stored nowhere else", () => {
    const target = bench();
    filled(target, 2, { seals: true });
    const log = target.open({ seals: true });
    append(log, [], { term: 7, vote: 3, commit: 1 });
    settle(target.queue);
    target.crash();
    const vote = batchOffset(3) + 2 * recordBytes(0);
    expect(target.open().initialState().hardState).toMatchObject({ term: 7, vote: 3 });
    target.kill();
    target.disk.flipByte(FIRST_SEGMENT, vote + 20, 0x04);
    expect(() => target.open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }));
  });

  it("is written when the log is closed", async () => {
    const target = bench();
    filled(target, 2);
    const log = target.open();
    const closed = log.close();
    settle(target.queue);
    await closed;
    target.disk.flipByte(FIRST_SEGMENT, batchOffset(2) + 20, 0x04);
    expect(() => target.open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }));
  });
});
