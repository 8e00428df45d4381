/** The staff frees the key of a failed call, and a shorter history still names its calls. */
import type { ToolCallContext } from "triad";
import { expect, test } from "vitest";
import { findOmittedCalls } from "../../packages/coordinator/src/api/requests/omitted-calls.ts";
import { listHeldKeys } from "../../packages/coordinator/src/api/views/tasks/held-keys.ts";
import { HttpBank } from "./http-bank.ts";
import { Shop } from "./shop.ts";

test("a stored error holds its key until the staff frees it, after a warning", async () => {
  const [fees, bank] = [await HttpBank.start(), await HttpBank.start(500)];
  async function execute(_input: object, { key }: ToolCallContext): Promise<unknown> {
    await fees.pay(`${key}-fee`, "/fees/a-secret-of-many-characters?token=secret");
    return bank.pay(`${key}-refund`);
  }
  const shop = new Shop({ refund: { execute } });
  const { state } = shop.cluster;
  const listKeys = (task: string) => listHeldKeys(state, state.task(task)!);
  const free = ({ task, id }: { task: string; id: string }) => {
    const [step = 0, member = 0, n = 0, fence = 0] = id.split(".").map(Number);
    return shop.cluster.apply({ type: "FreeKey", task, step, member, n, fence, who: "staff" });
  };
  const [first] = listKeys(await shop.order([["refund"]]));
  bank.fault = undefined;
  const [second] = listKeys(await shop.order([["refund"]]));
  expect(bank.payments).toEqual([]);
  expect(second?.warning).toContain(`POST 127.0.0.1:${fees.port}/fees/….`);

  expect(free(first!).code).toBe("TRIAD_KEY_NOT_HELD");
  expect(free(second!).outcome).toBe("ok");
  expect(listKeys(await shop.order([["refund"]]))).toEqual([]);
  expect(bank.payments).toHaveLength(1);
});

test("the calls that a history leaves out have their true states, and no text of theirs", async () => {
  const shop = new Shop({
    hold: { hasUndo: true },
    pay: { faults: ["timeout"] },
    mail: {},
    search: { readOnly: true },
    confirm: { needsApproval: true },
  });
  await shop.cancel(await shop.order([["hold"], ["confirm"]]));
  const last = await shop.order([["pay secret", "search", { clerk: [["mail a", "mail b"]] }]]);
  const { state } = shop.cluster;
  const ranges = [{ from: 1, to: 100, keepsCalls: true }];
  const { summary, states } = await findOmittedCalls(state, state.task(last)!, { ranges });
  expect(summary).toBe(
    "hold (was undone), confirm (not called), pay (outcome unknown, it may have happened), mail (done, 2 times)",
  );
  expect(states).toMatchObject({ "2 hold": "was undone", "3 confirm": "not called" });
});

test.each([{}, { once: true }, { effect: false }])(
  "two open approvals of a tool with %j both keep the key that they promise",
  async (traits) => {
    const shop = new Shop({ pay: { needsApproval: true, faults: ["timeout"], ...traits } });
    await shop.order([["pay"], ["pay"]]);
    await shop.answer("pay");
    await shop.order([["pay"]]);
    await shop.answer("has the same idempotency key");
    await shop.answer("has the same idempotency key");
    await shop.order([["pay"]]);
    await shop.answer("pay");

    const [first, ...later] = shop.getKeys("pay");
    expect(later.map((key) => key === first)).toEqual([true, true, false]);
  },
);
