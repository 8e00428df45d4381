/**
 * `turn.call("http://…")`: of this cluster's own A2A server, and of servers of the official SDK.
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { AgentCard, Task as RemoteTask, TaskStatusUpdateEvent } from "@a2a-js/sdk";
import { LegacyJsonRpcTransportHandler } from "@a2a-js/sdk/compat/v0_3/server";
import {
  type AgentExecutor,
  DefaultRequestHandler,
  InMemoryTaskStore,
  JsonRpcTransportHandler,
  ServerCallContext,
} from "@a2a-js/sdk/server";
import type { Task } from "@triad/client";
import { createTestServer, eventually } from "@triad/testkit";
import { expect, it, onTestFinished } from "vitest";
import type { House } from "./house.ts";

/** Asks for a name, and greets it. */
const greeter: AgentExecutor = {
  async execute({ taskId, contextId, task, userMessage }, bus) {
    bus.publish({
      kind: "task",
      data:
        task ??
        RemoteTask.fromJSON({ id: taskId, contextId, status: { state: "TASK_STATE_WORKING" } }),
    });
    const [state, said] = task
      ? ["COMPLETED", `Hello, ${userMessage.parts[0]?.content?.value}`]
      : ["INPUT_REQUIRED", "Your name?"];
    const status = {
      state: `TASK_STATE_${state}`,
      message: { messageId: state, role: "ROLE_AGENT", parts: [{ text: said }] },
    };
    bus.publish({
      kind: "statusUpdate",
      data: TaskStatusUpdateEvent.fromJSON({ taskId, contextId, status }),
    });
  },
  cancelTask: () => Promise.reject(new Error("nothing is cancelled here")),
};

/** It loses the first request. @param bodies gets all of them */
async function sdkServer(version: string, bodies: string[]): Promise<string> {
  const card =
    version === "0.3"
      ? { url: "/rpc" }
      : {
          supportedInterfaces: [
            { url: "/rpc", protocolBinding: "JSONRPC", protocolVersion: version },
          ],
        };
  const handler = new DefaultRequestHandler(
    AgentCard.fromJSON(card),
    new InMemoryTaskStore(),
    greeter,
  );
  const transport =
    version === "0.3"
      ? new LegacyJsonRpcTransportHandler(handler)
      : new JsonRpcTransportHandler(handler);
  const server = createTestServer(async (request, response) => {
    if (request.method === "GET") return response.end(JSON.stringify(card));
    const body = await text(request);
    return bodies.push(body) === 1
      ? response.destroy()
      : response.end(JSON.stringify(await transport.handle(body, new ServerCallContext())));
  }).listen(0, "127.0.0.1");
  onTestFinished(() => server[Symbol.asyncDispose]());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export function remoteCallSuite(house: House): void {
  const call = (agent: string, input: string, more: object = {}): Promise<Task> =>
    house.owner.submit({
      to: "envoy",
      input: JSON.stringify({
        to: `${house.url}?agent=${agent}`,
        key: house.keys.full,
        input,
        ...more,
      }),
    });
  /** Returns the questions, and then the output. */
  async function talk(
    task: Task,
    ...answers: (string | (() => Promise<string>))[]
  ): Promise<readonly string[]> {
    const said: string[] = [];
    for await (const part of task.parts()) {
      if (part.type === "end") said.push(part.error?.message ?? part.output);
      if (part.type !== "question") continue;
      const answer = answers[said.push(part.text.replace(/^\S+ asks: |\n.*/gs, "")) - 1];
      await house.owner.answer(
        task.id,
        typeof answer === "function" ? await answer() : answer,
        part,
      );
    }
    return said;
  }

  it.each(["1.0", "0.3"])(
    "talks to the SDK's server of %s, and repeats a lost message with its id",
    async (version) => {
      const bodies: string[] = [];
      expect(
        await talk(await call("", "Hi", { to: await sdkServer(version, bodies) }), "Ada"),
      ).toEqual(["Your name?", "Hello, Ada"]);
      expect(bodies[1]).toBe(bodies[0]);
    },
  );

  it("passes questions on, and opens one task", async () => {
    const input = house.input();
    const said = await talk(await call("painter", input), "green", "red", '{"coats":2}');
    expect(said).toEqual([
      "Which colour?",
      expect.stringContaining("must be one of"),
      "How many coats?",
      "red 2",
    ]);
    expect(await house.statuses(input)).toEqual(["completed"]);
  });

  it("drops an answer whose question was answered there", async () => {
    const input = house.input();
    const late = async (): Promise<string> => {
      const there = (await house.owner.tasks({ q: input, space: "acme" })).tasks[0]?.task ?? "";
      await house.owner.answer(there, "blue");
      await eventually(
        "it asks again",
        async () => (await house.owner.task(there)).status === "waiting",
      );
      return '{"coats":9}';
    };
    expect(await talk(await call("painter", input), late, '{"coats":1}')).toEqual([
      "Which colour?",
      "How many coats?",
      "blue 1",
    ]);
  });

  it("is cancelled with its caller, and at its deadline", async () => {
    const [one, other] = [house.input(), house.input()];
    const task = await call("painter", one);
    await eventually("it asks", async () => (await task.view()).status === "waiting");
    await house.owner.cancel(task.id);
    await task.ended();
    expect(
      (await (await call("waverer", other, { deadline: 100 })).ended()).error?.message,
    ).toContain("deadline");
    expect([await house.statuses(one), await house.statuses(other)]).toEqual([
      ["cancelled"],
      ["cancelled"],
    ]);
  });

  it("is not made again by attempts and retries", async () => {
    const input = house.input();
    const task = await call("waverer", input, { thenFail: true });
    await eventually("it has arrived", async () => (await house.statuses(input)).length > 0);
    writeFileSync(input, "");
    await task.ended();
    await house.owner.retry(task.id);
    expect((await task.ended()).error?.message).toContain("too late");
    expect(await house.statuses(input)).toEqual(["completed"]);
  });

  it.each([
    [{}, "TRIAD_CALL_FAILED", "no paper"],
    [{ key: "wrong" }, "TRIAD_CALL_FAILED", "status 401"],
    [{ to: "http://" }, "TRIAD_STEP_INVALID", "not a valid URL"],
    [{ budgetUsd: 1 }, "TRIAD_STEP_INVALID", "budgetUsd"],
  ])("fails with the reason: %j", async (more, code, reason) => {
    expect((await (await call("broken", "x", more)).ended()).error).toMatchObject({
      code,
      message: expect.stringContaining(reason),
    });
  });
}
