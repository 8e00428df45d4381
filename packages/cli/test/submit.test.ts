/**
 * Tests what `triad submit` prints while a task runs. A fake coordinator sends the events that each
 * test needs.
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { type Ran, runTriad } from "./run-triad.ts";

type Event = readonly [name: string, data: object];
/** A task that t-1 called. */
const CALLED = {
  task: "t-2",
  conversation: "c-2",
  status: "waiting",
  facts: {},
  steps: [],
  waitingFor: [{ n: 1, name: "ask", step: 1, member: 0, agent: "b", question: "Which one?" }],
};
const DONE = {
  task: "t-1",
  conversation: "c-1",
  status: "completed",
  output: "all",
  facts: {},
  steps: [],
};

/**
 * Submits to a coordinator whose task has these events and is then done. `view` is the task's state
 * until the command has said why it waits.
 */
async function submit(
  events: readonly Event[],
  view: object,
  ...flags: readonly string[]
): Promise<Ran> {
  const explained = Promise.withResolvers<void>();
  const server = createServer(async (request, response) => {
    request.resume();
    if (request.url?.endsWith("/events")) {
      response.setHeader("content-type", "text/event-stream");
      response.write(
        events
          .map(([event, data]) => `event: ${event}\ndata: ${JSON.stringify(data)}\n\n`)
          .join(""),
      );
      if (events.some(([event]) => event === "waiting")) await explained.promise;
      response.end("event: completed\ndata: {}\n\n");
    } else if (request.method === "GET" && request.url === "/v1/tasks/t-1") {
      response.end(JSON.stringify(view));
    } else if (request.url === "/v1/tasks/t-2") {
      response.end(JSON.stringify(CALLED));
    } else if (request.url === "/v1/cluster") {
      response.end(JSON.stringify({ leader: "c1", coordinators: [], workers: [] }));
    } else {
      // The client waits for the end with ?wait.
      if (request.url?.includes("?wait") && view !== DONE) await explained.promise;
      response.end(JSON.stringify(DONE));
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    return await runTriad(
      [
        "submit",
        "hello",
        "--url",
        `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        ...flags,
      ],
      { onStderr: explained.resolve },
    );
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

it("triad submit --stream reports a new attempt of a step and names the worker with the reason in its log", async () => {
  const routed = (attempt: number, worker: string): Event => [
    "routed",
    { task: "t-1", step: 1, agent: "a", worker, attempt },
  ];
  const events = [
    routed(1, "w1"),
    ["delta", { text: "half of" }],
    routed(2, "w2"),
    ["started", {}],
    ["delta", { text: "all" }],
  ] as const;
  const ran = await submit(events, DONE, "--stream");
  expect(ran).toEqual({
    code: 0,
    out: "half of\nall\n",
    err: "step 1 failed; retrying, attempt 2 (see the log of w1)\n",
  });
});

it.each([{ flags: [] }, { flags: ["--stream"] }])(
  "triad submit prints an agent's question and the command to answer it: $flags",
  async ({ flags }) => {
    const waitingFor = [
      { n: 2, name: "ask", step: 1, member: 0, agent: "a", question: "Refund it?" },
    ];
    const ran = await submit(
      [["waiting", { effect: "ask" }]],
      { ...DONE, status: "waiting", waitingFor },
      ...flags,
    );
    const said = expect.stringMatching(
      /^the task waits for a person: a asks: Refund it\?\n {2}answer with: triad tasks answer t-1 ANSWER --effect 2 --url http:\S+\n$/,
    );
    expect(ran).toEqual({ code: 0, out: "all\n", err: said });
  },
);

it("triad submit prints the question of an agent that the task called", async () => {
  const awaits = [{ task: "t-2", conversation: "c-2", status: "waiting", agent: "b", costUsd: 0 }];
  const ran = await submit([], { ...DONE, status: "running", awaits });
  expect(ran.err).toMatch(
    /^the task waits for a person: b asks: Which one\?\n {2}answer with: triad tasks answer t-2 ANSWER --effect 1 --url http:\S+\n$/,
  );
});

it.each([
  [
    { status: "running" },
    "no worker is up: the task waits until one is (`triad status` lists them, `triad worker` starts one)",
  ],
  [
    { status: "queued", queuedBehind: "t-0" },
    "the task is queued behind t-0, an earlier task of its conversation",
  ],
])("triad submit says why a task does not run yet: %o", async (view, why) => {
  expect(await submit([], { ...DONE, ...view })).toEqual({
    code: 0,
    out: "all\n",
    err: `${why}\n`,
  });
});
