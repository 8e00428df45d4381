/**
 * Tests what the runner sends to the cluster: only words under `rules`, plus the current turn's
 * gold acts under `oracle`, and never other labels.
 */
import type { SubmitRequest, TaskView, TriadClient } from "@triad/client";
import { describe, expect, it } from "vitest";
import { recordedScript, type Script } from "../conversations/script.ts";
import { Drive } from "../runner/drive.ts";
import type { Dialogue } from "../team/data/dialogue.ts";

const MARK = "GOLD";

/** Two turns in which every label contains the mark and the words don't. */
const dialogue: Dialogue = {
  id: "D1",
  turns: [0, 1].map((n) => ({
    user: `words of turn ${n}`,
    system: `answer ${n}`,
    gold: {
      userActs: [
        { domain: "hotel" as const, intent: "inform", slot: "area", value: `${MARK}-user-${n}` },
      ],
      systemActs: [
        { domain: "hotel" as const, intent: "inform", slot: "name", value: `${MARK}-system-${n}` },
      ],
      state: { "hotel.area": `${MARK}-state-${n}` },
    },
  })),
};

async function requestsUnder(nlu: "rules" | "oracle"): Promise<readonly SubmitRequest[]> {
  const requests: SubmitRequest[] = [];
  const client = {
    submit: async (request: SubmitRequest) => {
      requests.push(request);
      const ended: Partial<TaskView> = { status: "completed", steps: [] };
      return { id: `t${requests.length}`, ended: async () => ended };
    },
  } as unknown as TriadClient;
  const drive = new Drive({
    client,
    nlu,
    concurrency: 1,
    taskTimeoutMs: 120_000,
    onTurn: () => undefined,
    onDialogue: () => undefined,
  });
  let given = false;
  await drive.run(() => {
    if (given) return undefined;
    given = true;
    return { script: recordedScript(dialogue), round: 0 };
  });
  return requests;
}

describe("a simulated user", () => {
  it("gets the answers of all agents of a turn, and only the first round's labels are kept", async () => {
    const heard: (string | undefined)[] = [];
    const script: Script = {
      id: "S1",
      begin: () => ({
        next: (answer) => {
          heard.push(answer);
          return heard.length < 3 ? { user: `words ${heard.length}` } : undefined;
        },
        acts: () => [],
        dialogue: () => dialogue,
      }),
    };
    const steps = [{ output: "One moment." }, { output: "It is done." }];
    const ended = { status: "completed", steps } as unknown as TaskView;
    const client = {
      submit: async () => ({ id: "t", ended: async () => ended }),
    } as unknown as TriadClient;
    const drive = new Drive({
      client,
      nlu: "rules",
      concurrency: 1,
      taskTimeoutMs: 120_000,
      onTurn: () => undefined,
      onDialogue: () => undefined,
    });
    const left = [0, 1].map((round) => ({ script, round }));
    await drive.run(() => left.shift());
    expect(heard).toEqual([
      undefined,
      "One moment. It is done.",
      "One moment. It is done.",
      undefined,
    ]);
    expect(drive.dialogues).toEqual([dialogue]);
  });
});

describe("the runner of the demo", () => {
  it("sends no labels to the cluster with --nlu rules", async () => {
    const requests = await requestsUnder("rules");
    expect(requests.map((request) => request.input)).toEqual([
      "words of turn 0",
      "words of turn 1",
    ]);
    expect(requests[1]?.observations).toEqual([{ by: "system", text: "answer 0" }]);
    expect(JSON.stringify(requests)).not.toContain(MARK);
    expect(Object.keys(requests[1] ?? {}).sort()).toEqual([
      "conversation",
      "idempotencyKey",
      "input",
      "observations",
    ]);
  });

  it("sends only the labels of the current user turn with --nlu oracle", async () => {
    const texts = (await requestsUnder("oracle")).map((request) => JSON.stringify(request));
    for (const [n, text] of texts.entries()) {
      expect(text.match(new RegExp(`${MARK}-[a-z]+-\\d`, "g"))).toEqual([`${MARK}-user-${n}`]);
    }
  });
});
