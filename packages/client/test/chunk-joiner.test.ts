/** An answer whose stream breaks, and begins again. */
import { expect, it } from "vitest";
import { type Chunk, ChunkJoiner } from "../src/chat/chunk-joiner.ts";

const write = (...deltas: string[]): Chunk[] => [
  { type: "text-start", id: "t" },
  ...deltas.map((delta) => ({ type: "text-delta", id: "t", delta })),
  { type: "text-end", id: "t" },
];
const FIRST_STEP: Chunk[] = [
  { type: "start" },
  { type: "start-step" },
  ...write("It ", "is"),
  { type: "tool-input-available", toolCallId: "a" },
  { type: "tool-output-available", toolCallId: "a" },
  { type: "finish-step" },
  { type: "start-step" },
];
const ANSWER = [...FIRST_STEP, ...write("It ", "is", " paid."), { type: "finish" }];

function join(...tries: readonly Chunk[][]): string {
  const joiner = new ChunkJoiner();
  const joined = tries.flatMap((chunks) => {
    joiner.restart();
    return chunks.flatMap((chunk) => [...joiner.next(chunk)]);
  });
  return joined.map(({ type, delta }) => delta ?? `<${type}>`).join("");
}

it("gives the same answer, wherever its stream breaks twice", () => {
  for (const first of ANSWER.keys())
    for (const second of ANSWER.keys())
      expect(join(ANSWER.slice(0, first), ANSWER.slice(0, second), ANSWER)).toBe(join(ANSWER));
  expect(join(ANSWER)).toContain("<text-start>It is paid.<text-end>");
});

it("puts another text after the broken one, whole", () => {
  const broken = [...FIRST_STEP, ...write("It was").slice(0, -1)];
  const expected = "It was<text-end><text-start>It is paid.<text-end><finish>";
  expect(join(broken, ANSWER)).toContain(expected);
  expect(join([...broken, { type: "reset-step" }, ...ANSWER.slice(FIRST_STEP.length)])).toContain(
    expected,
  );
});
