/**
 * After a deployment, a step makes no new write, and does not end, until it has the result that it
 * was waiting for.
 */
import { beforeEach, describe, expect, it } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import {
  ask,
  callHelper,
  finish,
  ifPatched,
  inOrder,
  inParallel,
  type Part,
  read,
  WaitingOrder,
  waitFor,
  write,
} from "./waiting-order.ts";

const NEW_WRITE = /^it makes the new call "\w+" before the point where this task was waiting$/;
const EARLY_END = "it ends before the point where this task was waiting";

const checkout = write("checkout", { does: ["row", "charge"] });
const row = write("checkout", { does: ["row"] });
const charge = write("charge", { id: "order 7" });
const renamed = write("pay", { id: "order 7", does: ["charge"] });
const [audit, mail, ship] = [write("audit"), write("mail"), write("ship")];
const packed = waitFor();
const delivered = waitFor("delivered");
const handOff: Part = async (turn) => turn.handoff({ to: "helper" });
const rows = (part: (row: number) => Part): Part[] => [1, 2, 3].map(part);

const begin = (...parts: Part[]): Promise<WaitingOrder> => new WaitingOrder().begin(...parts);

/** Workers of 0.9.0 don't report that they have caught up. */
function withoutSuspensions(order: WaitingOrder): WaitingOrder {
  order.cluster.asSent = (command) => {
    if (command.type !== "StepWaits") return command;
    const { hasCaughtUp: _, ...older } = command;
    return older;
  };
  return order;
}

beforeEach(() => virtualTime()[Symbol.dispose]);

type Edit = [name: string, before: Part[], after: Part[]];

async function expectStopAndRollback(order: WaitingOrder, [, before, after]: Edit): Promise<void> {
  await order.begin(...before);
  const done = [...order.done];
  order.deploy(...after);
  await order.signal();
  order.redeploy();
  await order.answer("retry");
  expect([order.stop !== undefined, order.done]).toEqual([true, done]);

  order.rollBack();
  expect([await order.answer("retry"), order.done]).toEqual(["completed", [...done, "ship"]]);
}

describe.each<Edit>([
  ["a renamed write", [charge, packed, ship], [renamed, packed, ship]],
  [
    "a renamed write behind new reads",
    [charge, packed, ship],
    [read("customer"), read("card"), renamed, packed, ship],
  ],
  [
    "a renamed write that swaps places with a read",
    [read("customer"), charge, packed, ship],
    [renamed, read("customer"), packed, ship],
  ],
  [
    "a write with another input",
    [mail, packed, ship],
    [write("mail", { input: "sales" }), packed, ship],
  ],
  ["a write with another id", [charge, packed, ship], [write("charge", { id: "7" }), packed, ship]],
  ["a return before all calls", [charge, packed, ship], [finish]],
  ["a return after new reads", [charge, packed, ship], [read("a"), read("b"), finish]],
  ["a return right before the wait", [charge, packed, ship], [charge, finish]],
  ["a hand-off before the wait", [charge, packed, ship], [charge, handOff]],
])("%s", (...edit) => {
  it("stops the task until a rollback", () => expectStopAndRollback(new WaitingOrder(), edit));
  it("stops a task that an older worker has suspended", () =>
    expectStopAndRollback(withoutSuspensions(new WaitingOrder()), edit));
});

describe.each<Edit>([
  ["a split write", [checkout, packed, ship], [row, charge, packed, ship]],
  ["an added write", [charge, mail, packed, ship], [audit, charge, mail, packed, ship]],
  ["an added subagent", [charge, packed, ship], [callHelper("check"), charge, packed, ship]],
  [
    "a write that is added to a loop",
    [...rows((id) => write("send", { id: `${id}` })), packed, ship],
    [
      ...rows((id) => inOrder(write("log", { id: `${id}` }), write("send", { id: `${id}` }))),
      packed,
      ship,
    ],
  ],
  ["a removed write", [audit, charge, packed, ship], [charge, packed, ship]],
  ["a renamed write behind the wait", [charge, packed, ship], [packed, renamed, ship]],
])("%s", (...edit) => {
  it("stops the task until a rollback", () => expectStopAndRollback(new WaitingOrder(), edit));
  it("stops a task that an older worker has suspended", () =>
    expectStopAndRollback(withoutSuspensions(new WaitingOrder()), edit));
});

it.each<Edit>([
  [
    "in a branch beside the wait",
    [inParallel(checkout, packed), ship],
    [inParallel(inOrder(row, read("card"), charge), packed), ship],
  ],
  [
    "after a subagent beside the wait",
    [inParallel(callHelper("charge"), packed), ship],
    [inParallel(inOrder(callHelper("charge"), charge), packed), ship],
  ],
])("a new write %s stops the task", (...edit) => expectStopAndRollback(new WaitingOrder(), edit));

it.each<Edit>([
  ["a write after the wait", [charge, packed, ship], [charge, packed, audit, ship]],
  ["new reads", [charge, packed, ship], [read("a"), charge, read("b"), packed, ship]],
  ["a removed read", [read("a"), charge, packed, ship], [charge, packed, ship]],
  [
    "a removed read beside the wait",
    [charge, inParallel(read("a"), packed), ship],
    [charge, packed, ship],
  ],
  ["swapped writes", [charge, mail, packed, ship], [mail, charge, packed, ship]],
  [
    "a write that moves behind the wait",
    [charge, mail, packed, ship],
    [charge, packed, mail, ship],
  ],
])("%s needs nobody", async (_, before, after) => {
  for (const order of [new WaitingOrder(), withoutSuspensions(new WaitingOrder())]) {
    await order.begin(...before);
    order.deploy(...after);
    expect([await order.signal(), order.done.at(-1)]).toEqual(["completed", "ship"]);
    expect(new Set(order.done).size).toBe(order.done.length);
  }
});

it("a hand-off after the wait stops while a recorded write is unclaimed", async () => {
  const order = await begin(charge, packed);
  order.deploy(packed, handOff);
  expect(await order.signal()).toMatch(/^it hands off, and no longer makes the recorded "charge"/);
  expect(await order.answer("redo")).toBe("completed");
});

it("the rule also holds at a later wait, after a version that added a read", async () => {
  const order = await begin(checkout, packed, delivered, ship);
  order.deploy(read("stock"), checkout, packed, delivered, ship);
  await order.signal();
  order.deploy(read("stock"), checkout, packed, finish);
  expect(await order.signal("delivered")).toBe(EARLY_END);
});

it("the answer to an added question does not let the code catch up", async () => {
  const order = await begin(checkout, packed, ship);
  order.deploy(ask("Is it in stock?"), row, charge, packed, ship);
  await order.signal();
  expect(await order.answer("yes")).toMatch(NEW_WRITE);
  order.rollBack();
  expect(await order.answer("retry")).toBe("completed");
});

it("a rollback frees a task that waits at a question of the newer version", async () => {
  const order = await begin(charge, packed, ship);
  order.deploy(charge, packed, ask("Is it insured?"), ship);
  await order.signal();
  order.rollBack();
  expect([await order.answer("yes"), order.done]).toEqual(["completed", ["charge", "ship"]]);
});

describe("after a failed attempt", () => {
  const failing: Part = (turn) =>
    turn.effect("ship", {}, () => Promise.reject(new TypeError("a mistake")));

  it("a split write stops the task", async () => {
    const order = await begin(checkout, failing);
    order.deploy(row, charge, ship);
    expect([await order.settle(), order.done]).toEqual([
      expect.stringMatching(NEW_WRITE),
      ["row", "charge"],
    ]);
  });

  it("a fix may change the input of the rejected call, and add writes after it", async () => {
    const order = await begin(charge, failing);
    order.deploy(charge, ship, mail);
    expect([await order.settle(), order.done]).toEqual(["completed", ["charge", "ship", "mail"]]);
  });

  it("a write of the earlier attempt is still protected at a later wait", async () => {
    const failsOnce: Part = async (_, { done }) => {
      if (!done.includes("failed") && done.push("failed")) throw new Error("not yet");
    };
    const order = await begin(charge, failsOnce, packed);
    await order.settle();
    order.deploy(packed, renamed);
    expect(await order.signal()).toMatch(/has not made the recorded "charge"/);
  });

  const hold: Part = (turn, order) => write("hold", { id: `${turn.attempt}` })(turn, order);
  const failsFirst: Part = (turn, order) => (turn.attempt > 1 ? ship : failing)(turn, order);
  const restarted = ["completed", ["hold", "hold", "ship"]];

  it("such code stops once if the deployment comes between two attempts", async () => {
    const order = await begin(hold, failsFirst);
    order.redeploy();
    expect(await order.settle()).toMatch(NEW_WRITE);
    expect([await order.answer("redo"), order.done]).toEqual(restarted);
  });

  it("such code continues if one version has made both attempts", async () => {
    const order = await begin(hold, failsFirst, packed, mail);
    await order.settle();
    order.redeploy();
    expect([await order.signal(), order.done]).toEqual([
      "completed",
      ["hold", "hold", "ship", "mail"],
    ]);
  });

  it("a write that ran beside the failed call is protected", async () => {
    const order = await begin(inParallel(failing, charge));
    const fixed = write("ship", { input: {} });
    order.deploy(inParallel(fixed, renamed));
    await order.settle();
    await order.answer("retry");
    expect([order.stop !== undefined, order.done]).toEqual([true, ["charge", "ship"]]);
  });

  it("also if that call fails once more", async () => {
    let tries = 0;
    const failingTwice: Part = (turn) =>
      turn.effect("ship", {}, () =>
        ++tries > 2 ? "" : Promise.reject(new TypeError("a mistake")),
      );
    const order = await new WaitingOrder().begin(inParallel(failingTwice, charge));
    order.deploy(inParallel(failingTwice, renamed));
    await order.settle();
    expect([order.stop !== undefined, order.done]).toEqual([true, ["charge"]]);
  });
});

describe("an operator's answer", () => {
  const twoWaits = [packed, ship, delivered, mail];

  /** The answer frees the task, and no later deployment stops it again. */
  async function expectOneAnswer(order: WaitingOrder, answer: string): Promise<string[]> {
    await order.signal();
    expect(order.stop?.choices).toContain(answer);
    expect(await order.answer(answer)).toBe("waiting");
    order.redeploy();
    expect(await order.signal("delivered")).toBe("completed");
    return order.done;
  }

  it.each<Edit>([
    ["a renamed write", [charge], [renamed]],
    ["a renamed write that has moved", [read("a"), charge], [renamed, read("a")]],
    ["a changed input", [charge], [write("charge", { id: "7" })]],
    [
      "all changed inputs of a loop",
      rows((row) => write("send", { input: row })),
      rows((row) => write("send", { input: { row } })),
    ],
    [
      "all changed inputs of parallel branches",
      [inParallel(...rows((row) => write("send", { input: row })))],
      [inParallel(...rows((row) => write("send", { input: { row } })))],
    ],
    ["a changed subagent call", [callHelper("pack 1 box")], [callHelper("pack 2 boxes")]],
  ])("keep lasts for %s", async (_, before, after) => {
    const order = await begin(...before, ...twoWaits);
    const done = [...order.done];
    order.deploy(...after, ...twoWaits);
    expect(await expectOneAnswer(order, "keep")).toEqual([...done, "ship", "mail"]);
  });

  it("skip lasts, also for each pass of a loop", async () => {
    const order = await begin(checkout, ...twoWaits);
    order.deploy(row, ...rows((id) => write("charge", { id: `${id}` })), ...twoWaits);
    expect(await expectOneAnswer(order, "skip")).toEqual(["row", "charge", "ship", "mail"]);
  });

  it.each<[...Edit, string[]]>([
    ["an added write", [charge], [audit, charge], ["charge", "audit"]],
    ["a renamed write", [charge], [renamed], ["charge", "charge"]],
    ["a changed input", [audit], [write("audit", { input: 2 })], ["audit", "audit"]],
    ["a removed write", [audit, charge], [charge], ["audit", "charge"]],
  ])("redo lasts for %s", async (_, before, after, done) => {
    const order = await begin(...before, ...twoWaits);
    order.deploy(...after, ...twoWaits);
    expect(await expectOneAnswer(order, "redo")).toEqual([...done, "ship", "mail"]);
  });

  it("redo accepts a removed wait once", async () => {
    const order = await begin(charge, packed, ship, mail);
    order.deploy(charge, ship, mail);
    expect(await order.signal()).toMatch(NEW_WRITE);
    expect([await order.answer("redo"), order.done]).toEqual([
      "completed",
      ["charge", "ship", "mail"],
    ]);
  });

  it.each(["skip", "redo"])("%s does not cover a write of another name", async (answer) => {
    const order = await begin(checkout, packed);
    order.deploy(audit, row, charge, packed);
    await order.signal();
    expect(await order.answer(answer)).toContain('the new call "charge"');
  });

  it("skip does not cover a renamed write beside the wait", async () => {
    const waiting = inOrder(read("stock"), packed);
    const order = await new WaitingOrder().begin(mail, inParallel(waiting, charge));
    order.deploy(audit, mail, inParallel(waiting, renamed));
    await order.signal();
    expect(await order.answer("skip")).toContain('the new call "pay"');
    expect([await order.answer("keep"), order.done]).toEqual(["completed", ["mail", "charge"]]);
  });

  it("keep does not cover a second change of the call", async () => {
    const order = await begin(mail, ...twoWaits);
    order.deploy(write("mail", { input: 2 }), ...twoWaits);
    await order.signal();
    await order.answer("keep");
    order.deploy(write("mail", { input: 3 }), ...twoWaits);
    expect(await order.signal("delivered")).toContain('"mail" with another input');
  });

  it.each(["keep", "skip"])("%s survives a deployment before the next replay", async (answer) => {
    const order = await begin(audit, packed, ship);
    order.deploy(write("audit", { input: 2 }), packed, ship);
    await order.signal();
    order.redeploy();
    expect(order.stop?.choices).toEqual(["retry", "keep", "skip", "redo"]);
    expect([await order.answer(answer), order.done]).toEqual(["completed", ["audit", "ship"]]);
  });

  it("an undo passes a skipped write, and undoes a kept one", async () => {
    const order = await begin(checkout, audit, ...twoWaits);
    order.deploy(row, charge, write("audit", { input: 2 }), ...twoWaits);
    await order.signal();
    await order.answer("skip");
    await order.answer("keep");
    order.redeploy();
    expect(await order.cancel()).toBe("cancelled");
    expect(order.done.slice(4)).toEqual(["undo ship", "undo audit", "undo checkout"]);
  });

  it("tasks with different data stop in one group", async () => {
    const greet: Part = (turn, order) => write("greet", { input: turn.input })(turn, order);
    const order = await begin(charge, (turn) => turn.waitFor(turn.task));
    order.cluster.open("u", "Ada");
    await order.cluster.rest();
    order.deploy(charge, greet, (turn) => turn.waitFor(turn.task));
    for (const task of ["t", "u"]) await order.signal(task);
    const [first, second] = order.cluster.questions();
    expect([typeof first?.stop, second?.stop]).toEqual(["string", first?.stop]);
  });
});

describe("an answer of a person", () => {
  const refund = (currency: string): Part[] => [
    ask(`May we pay 400 ${currency} back?`),
    write("refund", { does: [currency] }),
  ];

  it("counts only for the exact question", async () => {
    const order = await new WaitingOrder().begin(...refund("euros"));
    order.deploy(...refund("pounds"));
    await order.answer("yes");
    expect([order.cluster.questions().map(({ text }) => text), order.done]).toEqual([
      ["May we pay 400 pounds back?"],
      [],
    ]);
    order.redeploy();
    expect([await order.answer("yes"), order.done]).toEqual(["completed", ["pounds"]]);
  });

  it.each([
    ["another text is asked again", "pounds", "waiting"],
    ["another time counts", "euros", "completed"],
  ])("to a tool's question with %s", async (_, currency, state) => {
    const pay =
      (unit: string): Part =>
      (turn, order) => {
        const execute = async (..._call: unknown[]): Promise<void> => {
          await turn.ask(`May we pay 400 ${unit} back, at ${new Date().toISOString()}?`);
          order.done.push(unit);
        };
        const { tool } = turn.tools({ tool: { inputSchema: {}, execute } });
        return tool.execute({}, { key: "", toolCallId: "call" });
      };
    const order = await begin(pay("euros"));
    order.deploy(pay(currency));
    expect(await order.answer("yes")).toBe(state);
    if (state === "waiting") await order.answer("yes");
    expect([order.state, order.done]).toEqual(["completed", [currency]]);
  });

  it("is not kept for another question by the keep of another call", async () => {
    const order = await begin(charge, ...refund("euros"), packed);
    await order.answer("yes");
    order.deploy(renamed, ...refund("pounds"), packed);
    await order.signal();
    await order.answer("keep");
    expect(order.stop?.text).toContain("Now: ask");
  });

  it("stops the task if the question differs in each replay", async () => {
    let price = 100;
    const order = await begin((turn) => turn.ask(`The price is ${++price}. Buy?`), ship);
    await order.answer("yes");
    expect(await order.answer("yes")).toMatch(/^its question differs in each replay/);
    expect(await order.answer("redo")).toBe("waiting");
    expect(await order.answer("yes")).toMatch(/^its question differs in each replay/);
    expect([await order.answer("keep"), order.done]).toEqual(["completed", ["ship"]]);
  });
});

describe("turn.patched", () => {
  const split = ifPatched("split", inOrder(row, charge), checkout);

  it.each([
    ["before the wait", inOrder(checkout, packed), inOrder(split, packed)],
    ["beside the wait", inParallel(packed, checkout), inParallel(packed, split)],
  ])("is false for a task that has passed it %s, also later", async (_, before, after) => {
    for (const order of [new WaitingOrder(), withoutSuspensions(new WaitingOrder())]) {
      await order.begin(before, delivered);
      order.deploy(after, delivered);
      await order.signal();
      order.redeploy();
      expect([await order.signal("delivered"), order.done]).toEqual([
        "completed",
        ["row", "charge"],
      ]);
    }
  });

  it("is true after the wait, and stays true for a task that has run it", async () => {
    const order = await begin(ifPatched("a", charge), packed, delivered);
    order.deploy(ifPatched("a", charge), packed, ifPatched("b", audit), delivered, ship);
    await order.signal();
    order.redeploy();
    expect([await order.signal("delivered"), order.done]).toEqual([
      "completed",
      ["charge", "audit", "ship"],
    ]);
  });

  it("has one result for a name, so a part of an effect can move behind the wait", async () => {
    const order = await begin(checkout, packed);
    order.deploy(ifPatched("later", row, checkout), packed, ifPatched("later", charge));
    expect([await order.signal(), order.done]).toEqual(["completed", ["row", "charge"]]);
  });

  it("with a new name for the changed effect, stops after a rollback or an early removal", async () => {
    const store = write("store", { does: ["row"] });
    const later = [ifPatched("later", store, checkout), packed, ifPatched("later", charge)];
    const [newer, older] = [await begin(...later), await begin(checkout, packed)];
    newer.deploy(checkout, packed);
    older.deploy(store, packed, charge);
    for (const order of [newer, older]) await order.signal();
    expect([newer.done, older.done]).toEqual([["row"], ["row", "charge"]]);
    expect([newer.stop?.text, older.stop?.text]).toEqual([
      expect.stringContaining("Recorded (effect 2): store"),
      expect.stringContaining("Recorded (effect 1): checkout"),
    ]);
  });

  it("is false in the undo of a task that has never run it", async () => {
    const order = await begin(checkout, mail, packed);
    order.deploy(split, mail, packed);
    await order.cancel();
    expect(order.done.slice(3)).toEqual(["undo mail", "undo checkout"]);
  });

  it("can be removed once no task needs the old code", async () => {
    const order = await begin(split, packed, ship);
    order.deploy(row, charge, packed, ship);
    expect([await order.signal(), order.done]).toEqual(["completed", ["row", "charge", "ship"]]);
  });

  it("rejects an empty name", async () => {
    const order = await begin(ifPatched("", charge));
    await order.settle();
    expect(order.cluster.task("t").error?.message).toContain("turn.patched: the name must have");
  });
});
