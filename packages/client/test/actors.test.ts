/** What `client.actor` sends if a response is lost or late. */
import { expect, it } from "vitest";
import { type ActorType, TriadClient } from "../src/index.ts";
import { reply, scriptedCoordinator } from "./scripted-coordinator.ts";

const counter: ActorType<unknown, { add(input: { by: number }): number }> = { name: "counter" };
const message = { task: "t-1", conversation: "c-1" };

it("makes a call in one request, and repeats it with the same idempotency key", async () => {
  await using coordinator = await scriptedCoordinator((response, _, n) => {
    if (n === 0) response.destroy();
    else if (n === 1) reply(response, 503, { error: { code: "TRIAD_NO_LEADER", message: "" } });
    else reply(response, 200, { ...message, status: "completed", result: n });
  });
  const actor = (await TriadClient.connect({ url: coordinator.url })).actor(counter, "a/b");
  expect([await actor.add({ by: 1 }), await actor.add({ by: 1 })]).toEqual([2, 3]);

  const keys = coordinator.asked.map(({ body }) => body["idempotencyKey"]);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3]);
  expect(coordinator.asked[0]?.path).toBe("/v1/actors/counter/a%2Fb/add?wait=5000ms");
});

it("follows the task of a call that takes longer than its request", async () => {
  await using coordinator = await scriptedCoordinator((response, _, n) =>
    reply(response, n === 0 ? 202 : 200, {
      ...message,
      ...(n < 2 ? { status: "running" } : { status: "completed", output: "7" }),
    }),
  );
  const client = await TriadClient.connect({ url: coordinator.url });
  expect(await client.actor(counter, "a").add({ by: 7 })).toBe(7);
  expect(coordinator.asked.map(({ method }) => method)).toEqual(["POST", "GET", "GET"]);
  expect(() => client.actor(counter, "")).toThrow("1 to 128 characters");
});
