/** Plays all sequences of four tries against a simulated provider that stores its answers. */
import { expect, test } from "vitest";
import { addTry, classifyTry, type KeyUse, type WritingRequest } from "../src/tasks/key-rule.ts";

type Answer = WritingRequest["answer"];
/** Where a request has its key. One without a key moves no money. */
type Write = "header" | "body" | "none";

interface Fault {
  /** What the provider stores for a new key. Absent if the request does not reach it. */
  readonly stores?: number;
  /** What the client gets in place of the stored answer. */
  readonly gets?: Answer;
  /** What the client's own retry gets. */
  readonly retry?: Answer;
}

const UNPROCESSED = (["unsent", 401, 408, 429, 504] as const).map((gets): Fault => ({ gets }));
const PROCESSED: readonly Fault[] = [
  { stores: 200, gets: "unanswered" },
  { stores: 200, gets: 504 },
  { stores: 200, gets: "unanswered", retry: 409 },
  { stores: 200, gets: 504, retry: 429 },
  { stores: 402 },
  { stores: 402, gets: "unanswered" },
  { stores: 500 },
];

interface World {
  /** For the current key, by the position of the write. */
  readonly stored: readonly (number | undefined)[];
  readonly payments: readonly number[];
  readonly use: KeyUse | undefined;
}

/** Without a fault, the tool has a bug before this write, or after its last one. */
interface Failure {
  readonly at: number;
  readonly fault?: Fault;
}

type Certain = (last: Answer | undefined) => boolean | undefined;

function playTry(
  world: World,
  tool: readonly Write[],
  { at, fault }: Failure,
  certain: Certain,
): World {
  const [stored, payments] = [[...world.stored], [...world.payments]];
  const requests: WritingRequest[] = [];
  for (const [i, write] of tool.slice(0, fault === undefined ? at : at + 1).entries()) {
    const { stores, gets, retry }: Fault = i === at && fault ? fault : { stores: 200 };
    if (write !== "none" && stored[i] === undefined) {
      stored[i] = stores;
      if (stores === 200) payments[i] = (payments[i] ?? 0) + 1;
    }
    for (const answer of [gets ?? stored[i] ?? 200, retry ?? []].flat())
      requests.push({ answer, hasKey: write === "header" });
    if (requests.at(-1)?.answer !== 200) break;
  }
  const failed = { requests, error: undefined, certain: certain(requests.at(-1)?.answer) };
  const use = addTry(world.use, classifyTry(failed));
  return use === "refused" ? { stored: [], payments, use: undefined } : { stored, payments, use };
}

const unset: Certain = () => undefined;
const any4xx: Certain = (last) => (Number(last) >= 400 && Number(last) < 500) || undefined;
const TOOLS: readonly (readonly Write[])[] = [
  ["header"],
  ["body"],
  ["none", "header"],
  ["none", "body"],
  ["header", "none"],
  ["header", "header"],
];
const NEW: World = { stored: [], payments: [], use: undefined };

test.each(TOOLS.flatMap((tool) => [unset, any4xx].map((certain) => ({ tool, certain }))))(
  "$tool with `certain` $certain.name pays at most once",
  ({ tool, certain }) => {
    const success: Failure = { at: tool.length };
    const failures = tool.flatMap((write, at): Failure[] => {
      const faults = write === "none" ? UNPROCESSED : [...UNPROCESSED, ...PROCESSED];
      return [{ at }, ...faults.map((fault) => ({ at, fault }))];
    });
    // Sequences that lead to the same world go on alike, so each world is played once.
    let worlds = [NEW];
    for (let tries = 0; tries < 4; tries++) {
      const next = worlds.flatMap((world) =>
        [...failures, success].map((failure) => playTry(world, tool, failure, certain)),
      );
      worlds = [...new Map(next.map((world) => [JSON.stringify(world), world])).values()];
      const payments = worlds.flatMap((world) => playTry(world, tool, success, certain).payments);
      expect(Math.max(...payments.filter(Boolean))).toBe(1);
    }
  },
);

test.each(TOOLS)("%s %s can try a declined card again", (...tool) => {
  const at = tool.findIndex((write) => write !== "none");
  // After a sign-in, only the author knows that a request without the key was the payment.
  const certain = tool.join() === "none,body" ? any4xx : unset;
  const unconnected = playTry(NEW, tool, { at: 0, fault: { gets: "unsent" } }, certain);
  const declined = playTry(unconnected, tool, { at, fault: { stores: 402 } }, certain);
  expect(playTry(declined, tool, { at: tool.length }, certain).payments[at]).toBe(1);
});
