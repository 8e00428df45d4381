/** `triad deploy --check` covers queued messages, timers and stored states. */
import { defineActor, defineTeam, type TeamOptions } from "triad";
import { expect, test } from "vitest";
import { z } from "zod";
import { RequestCheck } from "../../../packages/agent-worker/src/check/check-requests.ts";
import { WaitingSteps } from "../../../packages/coordinator/src/api/reads/waiting-steps.ts";
import type { PendingRequest } from "../../../packages/protocol/src/internal.ts";
import { defineClerk, openBank } from "./bank.ts";

function defineCart({
  name = "cart",
  state = z.object({ items: z.number().default(0) }) as z.ZodType<{ items: unknown }>,
  item = z.string() as z.ZodType,
  expire = "expire",
} = {}) {
  return defineActor({
    name,
    state,
    handlers: (on) => ({
      add: on({
        inputSchema: z.object({ item }),
        execute(_, { state, turn }) {
          state.items = 1;
          turn.setTimer("in/an hour", { startAt: "1h", handler: "expire" });
        },
      }),
      hold: on({ execute: (_, { turn }) => turn.waitFor("paid") }),
      [expire]: on({ execute: (_, { clear }) => clear() }),
    }),
  });
}

async function listRequests({ leader }: ReturnType<typeof openBank>): Promise<PendingRequest[]> {
  const ports = { state: leader.state, openTasks: { size: 0 }, current: async () => undefined };
  const requests: PendingRequest[] = [];
  for (let after: string | undefined = ""; after !== undefined; ) {
    const page = await new WaitingSteps(ports as never).page(after);
    requests.push(...JSON.parse(JSON.stringify(page.requests)));
    after = page.next;
  }
  return requests;
}

/** The cart has a state, a timer, and a message behind one that waits. */
async function check(changed: TeamOptions["agents"][number]): Promise<readonly string[]> {
  const cart = defineCart();
  const bank = openBank([cart]);
  const one = bank.chat.actor(cart, "ann");
  await one.add({ item: "tea" });
  await one.send.hold();
  await one.send.add({ item: "milk" });

  const requests = await listRequests(bank);
  expect(requests.map(({ kind }) => kind)).toEqual(["task", "actor", "timer"]);
  const team = defineTeam({ name: "bank", agents: [changed] });
  const requestCheck = new RequestCheck({ team, reader: {} as never });
  const forecasts = await Promise.all(requests.map((request) => requestCheck.check(request)));
  return forecasts
    .filter(({ verdict }) => verdict !== "fits")
    .map(({ verdict, kind, task }) => `${verdict}: ${kind ? `${kind} ${task}` : "message"}`);
}

const TIMER = "stops: timer in/an hour in cart ann";
const ALL = ["stops: message", "stops: actor cart ann", TIMER];
const withText = z.object({ items: z.string().default("") });
const renamed = z.object({ count: z.number().default(0) }) as never;
const converted = z.preprocess(
  ({ items, ...rest }: { items?: number }) => ({ count: items, ...rest }),
  renamed,
) as never;
const migrated = z.object({ items: z.coerce.string().default("") });

test.each([
  ["nothing changes", defineCart(), []],
  ["a handler's input no longer fits", defineCart({ item: z.number() }), ["stops: message"]],
  ["a timer's handler is renamed", defineCart({ expire: "empty" }), [TIMER]],
  ["the state no longer fits", defineCart({ state: withText }), ["stops: actor cart ann"]],
  ["the schema migrates the state", defineCart({ state: migrated }), []],
  ["a field is renamed", defineCart({ state: renamed }), ["unknown: actor cart ann"]],
  ["a field is renamed and converted", defineCart({ state: converted }), []],
  ["the actor is renamed", defineCart({ name: "basket" }), ALL],
  ["a plain agent takes its name", { ...defineClerk(() => null), name: "cart" }, ALL],
])("if %s", async (_what, changed, expected) => {
  expect(await check(changed)).toEqual(expected);
});

test("the pages list each actor and each timer once", async () => {
  const cart = defineCart();
  const clerk = defineClerk((turn) => {
    for (let n = 0; n < 100; n++) turn.actor(cart, `${turn.input}/ü${n}`).send.add({ item: "tea" });
  });
  const bank = openBank([clerk, cart], {}, { entry: "clerk" });
  for (const group of ["a", "b", "c"]) await bank.chat.say(group);

  const requests = await listRequests(bank);
  expect(new Set(requests.map(({ id }) => id)).size).toBe(600);
  expect(requests).toHaveLength(600);
});
