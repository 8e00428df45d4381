/** The pieces of a checkpoint: whole, with gaps, and damaged. */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { SentCheckpoint } from "../../src/leader/storing/checkpoint-exchange.ts";
import { PieceJoiner, piecesOf } from "../../src/nats/checkpoint-bus.ts";

const checkpointOf = (n: number): SentCheckpoint => ({
  stateHash: `hash ${n}`,
  forms: { bytes: Buffer.alloc(300_000, `${n} bytes`), ends: [n, 300_000] },
  entries: [{ index: n, at: 1, summaries: [["routed", "ünï😀", "named"]] }],
});

function joined(pieces: readonly Uint8Array[]): { readonly got: readonly string[]; readonly dropped: number } {
  const got: string[] = [];
  let dropped = 0;
  const receive = ({ forms, ...rest }: SentCheckpoint): void => {
    const { forms: sent, ...wanted } = checkpointOf(rest.entries[0]?.index ?? 0);
    expect([rest, forms.ends, Buffer.compare(forms.bytes, sent.bytes)]).toEqual([wanted, sent.ends, 0]);
    got.push(rest.stateHash);
  };
  const joiner = new PieceJoiner(receive, () => void dropped++);
  for (const piece of pieces) joiner.add(piece);
  return { got, dropped };
}

const [first, second] = [piecesOf(checkpointOf(1)), piecesOf(checkpointOf(2))];

it("checkpoints arrive as they were sent, and one with a gap is left out", () => {
  expect(joined([...first, ...second])).toEqual({ got: ["hash 1", "hash 2"], dropped: 0 });
  for (const lost of first.keys()) expect(joined([...first.toSpliced(lost, 1), ...second])).toEqual({ got: ["hash 2"], dropped: 0 });
  expect(joined([...first.slice(0, 2), ...second.slice(2)]).got).toEqual([]);
});

it("damaged summaries and other bytes are dropped", () => {
  expect(joined([first[0]!.with(40, 1), ...first.slice(1)])).toEqual({ got: [], dropped: 1 });
  const piece = fc.tuple(fc.nat(), fc.nat(40), fc.nat(8), fc.uint8Array({ maxLength: 40 }), fc.nat(60));
  const pieces = fc.sample(piece, { seed: 1, numRuns: 3_000 }).map(([sum, length, offset, content, cut]) => {
    return Buffer.concat([Buffer.from(Uint32Array.of(sum, length, offset).buffer), content]).subarray(0, cut);
  });
  expect(joined([...pieces, ...second]).got).toEqual(["hash 2"]);
});
