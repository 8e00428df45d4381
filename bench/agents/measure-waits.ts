/** The waits that a system adds for one user. The simulated model and the tools take no time. */
import { randomUUID } from "node:crypto";
import { median } from "../shared/statistics.ts";
import { supportReply } from "./scripts.ts";
import type { Figures, Stage } from "./trial.ts";
import { chatOf } from "./workload.ts";

export async function measureWaits(stage: Stage): Promise<Figures> {
  const { system, warm = 0, say } = stage;
  await system.start();
  say("warming up");
  for (let run = 0; run < warm; run++) await timeChats(stage);
  say("one chat at a time");
  return timeChats(stage);
}

async function timeChats({ system, model, size }: Stage): Promise<Figures> {
  const toRequest: number[] = [];
  const acrossTool: number[] = [];
  const toFirstToken: number[] = [];
  let lastMs = 0;
  model.script = (request) => {
    const waits = request.messages.at(-1)?.role === "tool" ? acrossTool : toRequest;
    waits.push(performance.now() - lastMs);
    const reply = supportReply(request);
    lastMs = performance.now();
    return reply;
  };
  for (let chat = 0; chat < size; chat++) {
    const conversation = randomUUID();
    for (const { input } of chatOf(chat)) {
      lastMs = performance.now();
      const { firstTextMs } = await system.send({ to: "support", conversation, input });
      if (firstTextMs === undefined) throw new Error("the answer was not streamed");
      toFirstToken.push(firstTextMs - lastMs);
    }
  }
  return {
    "ms from a message to its request": median(toRequest),
    "ms from a tool call to the next request": median(acrossTool),
    "ms from the model's answer to the user's first text": median(toFirstToken),
  };
}
