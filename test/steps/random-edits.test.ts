/**
 * Random jobs get a random edit while they wait: a write is split, moved, renamed, changed, added
 * or removed, or the step returns early. No write may run twice, and no job may end without its
 * last write. A job that stops must finish after a rollback. `EDITS=2000 SEED=7` runs more.
 */
import { expect, test } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { oneOf, type Random, randomOf } from "./random-program.ts";
import {
  callHelper,
  finish,
  inOrder,
  inParallel,
  type Part,
  read,
  WaitingOrder,
  waitFor,
  write,
} from "./waiting-order.ts";

const RUNS = Number(process.env.EDITS ?? 120);
const SEED = Number(process.env.SEED ?? 1);
const AT_ONCE = 24;

/** Each block of the first version does two things, which an edit may split. */
const drawWrite = (n: number, name = `write ${n}`, input: unknown = n): Part =>
  write(name, { input, does: [`${n}a`, `${n}b`] });

interface Job {
  readonly early: Part[];
  /** The blocks between the two waits. */
  readonly late: Part[];
}

/** Each gets the position of a write among the early blocks, and another position. */
const EDITS: Readonly<Record<string, (job: Job, at: number, to: number) => unknown>> = {
  split: ({ early }, at) =>
    early.splice(at, 1, write(`write ${at}`, { input: at, does: [`${at}a`] }), write(`${at}b`)),
  move: ({ early }, at, to) => early.splice(to, 0, ...early.splice(at, 1)),
  rename: ({ early }, at) => early.splice(at, 1, drawWrite(at, "renamed")),
  "rename and move"({ early }, at, to) {
    early.splice(at, 1);
    early.splice(to, 0, drawWrite(at, "renamed"));
  },
  "rename and move behind the wait"({ early, late }, at) {
    early.splice(at, 1);
    late.unshift(drawWrite(at, "renamed"));
  },
  "change the input": ({ early }, at) => early.splice(at, 1, drawWrite(at, undefined, "other")),
  add: ({ early }, _, to) => early.splice(to, 0, write("added")),
  remove: ({ early }, at) => early.splice(at, 1),
  "return early": ({ early }, _, to) => early.splice(to, 0, finish),
};

function drawBlock(random: Random, n: number): Part {
  return oneOf(random, [
    drawWrite(n),
    read(`read ${n}`),
    callHelper(`help ${n}`),
    inParallel(drawWrite(n), inOrder(read(`read ${n}`), write(`note ${n}`))),
  ]);
}

/** Returns what went wrong. */
async function play(seed: number): Promise<string | undefined> {
  const random = randomOf(seed);
  const at = oneOf(random, [0, 1, 2, 3]);
  const early = [0, 1, 2, 3].map((n) => (n === at ? drawWrite(n) : drawBlock(random, n)));
  const [name, edit] = oneOf(random, Object.entries(EDITS));
  const after: Job = { early: [...early], late: [write("ship")] };
  edit(after, at, oneOf(random, [0, 1, 2, 3, 4]));
  if (random() < 0.3) after.early.splice(oneOf(random, [0, 1, 2]), 0, read("added read"));
  const combine = name !== "return early" && random() < 0.3 ? inParallel : inOrder;
  const toStep = ({ early, late }: Job): Part =>
    inOrder(combine(inOrder(...early), waitFor()), ...late, waitFor("delivered"), write("bill"));

  const order = await new WaitingOrder().begin(toStep({ early, late: [write("ship")] }));
  await order.settle();
  order.deploy(toStep(after));
  order.cluster.onCommand = () => random() < 0.1 && order.cluster.lose();
  for (const signal of ["packed", "delivered"]) {
    await order.signal(signal);
    await order.settle();
    order.redeploy();
  }
  if (order.stop !== undefined) {
    order.rollBack();
    await order.answer("retry");
  }

  const isDone = (await order.settle()) === "completed" && order.done.at(-1) === "bill";
  if (isDone && new Set(order.done).size === order.done.length) return undefined;
  return `seed ${seed} (${name}): ${order.state} after ${order.done.join(", ")}`;
}

test("a random edit repeats no write, and abandons no job", async () => {
  using _time = virtualTime();
  const problems: (string | undefined)[] = [];
  const seeds = Array.from({ length: RUNS }, (_, i) => SEED + i).values();
  const work = async (): Promise<void> => {
    for (const seed of seeds) problems.push(await play(seed));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  expect(problems.filter(Boolean)).toEqual([]);
});
