/**
 * Scores, ratings and variants through the API of a running Triad: the list, the metrics and the
 * webhook.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { createTestServer, eventually } from "@triad/testkit";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { startTriad, type Triad } from "../../packages/cli/src/start.ts";

const TEAM = `import { defineTeam } from "@triad/agent-worker";
const prompt = { template: "x" };
const front = (turn) => turn.handoff({ to: "back", output: "the red kettle leaks" });
const back = (turn) => { if (turn.input === "fail") throw new Error("no"); return turn.finish({ output: "the kettle is replaced" }); };
export default defineTeam({
  name: "desk",
  entry: "front",
  scores: { short: ({ input }) => ({ score: input.length < 5, reason: input }) },
  agents: [{ name: "front", prompt, step: front }, { name: "back", prompt, step: back, retry: { attempts: 1 }, variants: { brief: { add: "y" } } }],
});
`;

const hooks: unknown[] = [];
const receiver = createTestServer((request, response) => {
  void json(request).then((body) => response.writeHead(204).end(() => hooks.push(body)));
});
let folder = "";
let triad: Triad;
const ids: string[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(import.meta.dirname, ".learning-"));
  writeFileSync(join(folder, "team.ts"), TEAM);
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  vi.stubEnv("TRIAD_WEBHOOKS", `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`);
  vi.stubEnv("TRIAD_WEBHOOK_SECRET", `whsec_${Buffer.alloc(32, 7).toString("base64")}`);
  triad = await startTriad({ team: join(folder, "team.ts"), folder: join(folder, "data") });
  for (const input of ["hi", "a long one", "another long one", "fail"])
    ids.push((await (await triad.submit({ input })).ended()).task);
  await eventually(
    "all scores",
    async () => (await triad.client.tasks({ score: "short" })).tasks.length === ids.length,
  );
});
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  vi.unstubAllEnvs();
  receiver.close();
  rmSync(folder, { recursive: true, force: true });
});

it("a task shows its ratings and scores, and the list finds it by them", async () => {
  const [first = "", second = "", third] = ids;
  for (const [id, quality] of [
    [first, 0.9],
    [first, 0.125],
    [second, 0.75],
  ] as const)
    await triad.client.feedback(id, { quality });
  expect(await triad.client.task(first)).toMatchObject({
    ratings: [{ quality: 0.9 }, { quality: 0.125, step: 2 }],
    scores: { quality: { score: 0.125 }, short: { score: 1, reason: "hi" } },
  });
  const found = async (filter: Parameters<Triad["client"]["tasks"]>[0]) =>
    (await triad.client.tasks(filter)).tasks.map(({ task }) => task).sort();
  expect(await found({})).toEqual(ids.toSorted());
  expect(await found({ below: 0.3 })).toEqual([first]);
  expect(await found({ above: 0.3 })).toEqual([second]);
  expect(await found({ score: "short", below: 1 })).toEqual([second, third].sort());
  expect(
    [...(await found({ variant: "brief" })), ...(await found({ variant: "as-written" }))].sort(),
  ).toEqual(ids.toSorted());
  await expect(found({ below: 2 })).rejects.toMatchObject({ code: "TRIAD_BAD_REQUEST" });
  expect((await triad.client.versions())[0]?.scores).toMatchObject([
    { name: "quality", conversations: 2 },
    { name: "short", score: { mean: 0.5 } },
  ]);
});

it("a stopped variant is told to the webhook", async () => {
  // The address gets what happens once the leader has noted it.
  await eventually("the webhook", async () => {
    for (const runs of [true, false])
      await triad.client.setVariant("back", { variant: "brief", runs });
    return hooks.some((hook) => (hook as { type: string }).type === "variant.stopped");
  });
  expect(hooks).toContainEqual(
    expect.objectContaining({
      data: { agent: "back", variant: "brief", reason: "a person asked for it" },
    }),
  );
  expect(await triad.client.variants()).toMatchObject([
    { agent: "back", variants: [{ share: 1 }, { state: "stopped", share: 0 }] },
  ]);
  await expect(
    triad.client.setVariant("front", { variant: "brief", runs: true }),
  ).rejects.toMatchObject({
    code: "TRIAD_VARIANT_NOT_FOUND",
  });
});

it("the metrics have the scores, the variants and the paper's measures", async () => {
  const lines = (await (await fetch(`${triad.url}/metrics`)).text()).split("\n");
  expect(lines).toEqual(
    expect.arrayContaining([
      ...[
        'triad_score_sum{score="short"} 2',
        'triad_score_count{score="short"} 4',
        'triad_tasks_total{status="completed"} 3',
      ],
      'triad_variant_stopped{agent="back",variant="brief"} 1',
      // Two of four words are common, in order.
      ...[
        "triad_context_score 0.5",
        "triad_handoff_success_ratio 0.75",
        "triad_task_success_ratio 0.75",
      ],
    ]),
  );
});
