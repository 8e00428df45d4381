/** The metrics show how far actors and timers are behind. */
import { expect, test } from "vitest";
import { createMetrics } from "../../../packages/coordinator/src/api/metrics/metrics.ts";
import { measureActorLoad } from "../../../packages/coordinator/src/api/reads/actor-load.ts";
import { LiveIndex } from "../../../packages/coordinator/src/leader/live/live-index.ts";
import { account, defineClerk, openBank } from "./bank.ts";

async function scrape({ leader: { state } }: ReturnType<typeof openBank>, laterMs = 0) {
  const metrics = createMetrics();
  const tasks = LiveIndex.of(state).workingTasks().values();
  metrics.actors.set(measureActorLoad(state, tasks, state.meta().at + laterMs));
  const text = await metrics.registry.metrics();
  metrics.close();
  return text.split("\n").filter((line) => /^triad_(actor|timer)/.test(line));
}

test("the queues of actors with one name are summed, and the longest one is shown", async () => {
  const bank = openBank();
  expect(await scrape(bank)).toContain('triad_actor_messages_queued{agent="account"} 0');

  for (const [key, count] of Object.entries({ ann: 3, bob: 2 })) {
    const { send } = bank.chat.actor(account, key);
    await send.ping({ path: [], signal: "go" });
    for (let n = 0; n < count; n++) await send.deposit({ euros: 1 });
  }
  expect(await scrape(bank)).toEqual([
    'triad_actor_messages_queued{agent="account"} 5',
    'triad_actor_longest_queue{agent="account"} 3',
    "triad_timer_delay_seconds 0",
  ]);
});

test("a timer is late only after its time", async () => {
  const bank = openBank([defineClerk((turn) => turn.setTimer("wake", { startAt: "1m" }))]);
  await bank.chat.say("Wake me.");
  expect(await scrape(bank, 59_000)).toContain("triad_timer_delay_seconds 0");
  expect(await scrape(bank, 65_000)).toContain("triad_timer_delay_seconds 5");
});
