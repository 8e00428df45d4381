/** Methods for waiting and failed tasks, and for lists. */
import { describe, expect, it } from "vitest";
import { TriadClient } from "../src/index.ts";
import { reply, scriptedCoordinator } from "./scripted-coordinator.ts";

describe("the client's methods for waiting and failed tasks", () => {
  const question = {
    n: 2,
    questionId: "1-0",
    name: "ask",
    step: 1,
    member: 0,
    agent: "billing",
    question: "Refund 42?",
  };
  const waiting = { task: "t-1", status: "waiting", waitingFor: [question] };

  it("answer the only question of a task, and throw if there are none or several", async () => {
    let task: object = waiting;
    await using coordinator = await scriptedCoordinator((response) => reply(response, 200, task));
    const client = await TriadClient.connect({ url: coordinator.url });
    await client.answer("t-1", "yes", { by: "ann" });
    await client.answer("t-1", { usd: 42 }, { n: 5, member: 1 });
    const idempotencyKey = expect.stringMatching(/^r-/);
    expect(coordinator.asked.map(({ method, path, body }) => [`${method} ${path}`, body])).toEqual([
      ["GET /v1/tasks/t-1", {}],
      ["POST /v1/tasks/t-1/effects/2?unnamed=true", { answer: "yes", by: "ann", idempotencyKey }],
      ["POST /v1/tasks/t-1/effects/5", { done: { usd: 42 }, member: 1, idempotencyKey }],
    ]);
    task = { task: "t-1", status: "completed" };
    expect(await client.answer("t-1", "yes").catch((error: unknown) => error)).toMatchObject({
      code: "TRIAD_EFFECT_NOT_WAITING",
    });
    task = { ...waiting, waitingFor: [question, { ...question, n: 3, question: "To whom?" }] };
    await expect(client.answer("t-1", "yes")).rejects.toThrow("2 (Refund 42?), 3 (To whom?)");
  });

  it("retry a task, list tasks and read a step", async () => {
    const answers: Readonly<Record<string, object>> = {
      "/v1/tasks/t-1/retry": { task: "t-1", status: "running" },
      "/v1/tasks?status=failed%2Cexpired&q=refund&limit=5": { tasks: [], next: "ended.1.t" },
      "/v1/tasks": { tasks: [] },
      "/v1/tasks/t-1/steps/2": { task: "t-1", n: 2, outcome: "failed" },
    };
    await using coordinator = await scriptedCoordinator((response, { path }) =>
      reply(response, 200, answers[path] ?? {}),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    expect((await client.retry("t-1")).status).toBe("running");
    expect(
      (await client.tasks({ status: ["failed", "expired"], q: "refund", limit: 5 })).next,
    ).toBe("ended.1.t");
    expect((await client.tasks()).tasks).toEqual([]);
    expect((await client.step("t-1", 2)).outcome).toBe("failed");
    await expect(client.task("")).rejects.toMatchObject({
      code: "TRIAD_BAD_REQUEST",
      message: 'An id is needed, not "".',
    });
  });
});
