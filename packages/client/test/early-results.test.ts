/** `submit` with `result()` as one request, and the choice of a follower. */
import type { ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { TriadClient } from "../src/index.ts";
import { type Asked, reply, scriptedCoordinator } from "./scripted-coordinator.ts";

const ACCEPTED = { task: "t-1", conversation: "c-1", status: "accepted", commitIndex: 7 };
const toLine = (value: object): string => `${JSON.stringify(value)}\n`;
const toView = (output: string): object => ({ task: "t-1", status: "completed", output });
const takesLines = ({ headers }: Asked): boolean =>
  headers.accept?.startsWith("application/jsonl") === true;
const describeRequests = (asked: readonly Asked[]): string =>
  asked.map((one) => (takesLines(one) ? "LINES" : one.method)).join(" ");

/** @param goOn continues a response in lines after its first line */
function startCoordinator(goOn: (response: ServerResponse) => void) {
  return scriptedCoordinator((response, asked) => {
    if (asked.method === "GET") return reply(response, 200, toView("asked for"));
    if (!takesLines(asked)) return reply(response, 202, ACCEPTED);
    response.writeHead(202, { "content-type": "application/jsonl" });
    response.write(toLine(ACCEPTED), () => goOn(response));
  });
}

const run = async (client: TriadClient): Promise<string> =>
  (await (await client.submit({ input: "Hi" })).result()).output;

describe("submit with result()", () => {
  it("takes one request while the program awaits each result at once", async () => {
    await using coordinator = await startCoordinator((response) =>
      response.end(toLine(toView("é"))),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    expect([await run(client), await run(client), await run(client)]).toEqual([
      "asked for",
      "é",
      "é",
    ]);
    for (let n = 0; n < 3; n++) await client.submit({ input: "Hi" });
    expect(describeRequests(coordinator.asked)).toBe("POST GET LINES LINES LINES POST POST");
  });

  it.each<[string, (response: ServerResponse) => void]>([
    ["has not ended", (response) => response.end()],
    ["is cut off", (response) => response.write('{"task":"t-1"', () => response.destroy())],
    ["never comes", () => undefined],
  ])("asks for a task whose second line %s", async (_, goOn) => {
    await using coordinator = await startCoordinator(goOn);
    const client = await TriadClient.connect({ url: coordinator.url });
    expect([await run(client), await run(client)]).toEqual(["asked for", "asked for"]);
    expect(describeRequests(coordinator.asked)).toBe("POST GET LINES GET");
  });

  it("gives no old view to a later call", async () => {
    await using coordinator = await startCoordinator((response) =>
      response.end(toLine(toView("old"))),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    await run(client);
    const twice = await client.submit({ input: "Hi" });
    expect([(await twice.result()).output, (await twice.result()).output]).toEqual([
      "old",
      "asked for",
    ]);
    const late = await client.submit({ input: "Hi" });
    await sleep(5);
    expect((await late.result()).output).toBe("asked for");
  });

  it("ends the wait at its timeout", async () => {
    await using coordinator = await startCoordinator(() => undefined);
    const client = await TriadClient.connect({ url: coordinator.url });
    await run(client);
    const task = await client.submit({ input: "Hi" });
    await expect(task.result({ timeoutMs: 10 })).rejects.toMatchObject({ name: "TimeoutError" });
    expect(describeRequests(coordinator.asked)).toBe("POST GET LINES");
  });

  it("works with a fetch that has no streams", async () => {
    await using coordinator = await startCoordinator((response) =>
      response.end(toLine(toView(""))),
    );
    const client = await TriadClient.connect({
      url: coordinator.url,
      fetch: async (url, init) => {
        const response = await fetch(url, init);
        const { status, headers } = response;
        return { status, headers, text: () => response.text() } as Response;
      },
    });
    expect([await run(client), await run(client)]).toEqual(["asked for", "asked for"]);
  });

  it("works with a coordinator that knows no lines", async () => {
    await using coordinator = await scriptedCoordinator((response, { method }) =>
      method === "GET" ? reply(response, 200, toView("done")) : reply(response, 202, ACCEPTED),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    expect([await run(client), await run(client)]).toEqual(["done", "done"]);
  });
});

it("submits at a follower, and at the leader only if no follower answers", async () => {
  const world = { leader: "a", down: "", hosts: "" };
  const client = await TriadClient.connect({
    urls: ["http://a", "http://b"],
    fetch: async (url) => {
      const { host, pathname } = new URL(url);
      if (host === world.down) throw new Error("refused");
      if (pathname === "/v1/tasks") world.hosts += host;
      const headers = host === world.leader ? { "triad-leader": "true" } : {};
      return Response.json(ACCEPTED, { headers });
    },
  });
  const listHosts = async (): Promise<string> => {
    world.hosts = "";
    for (let n = 0; n < 3; n++) await client.submit({ input: "Hi" });
    return world.hosts;
  };
  expect(await listHosts()).toBe("bbb");
  world.leader = "b";
  expect(await listHosts()).toBe("baa");
  world.down = "a";
  expect(await listHosts()).toBe("bbb");
});
