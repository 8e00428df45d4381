/**
 * Measures a page of the list of chats and an opened chat, with few and with many stored chats:
 * `scripts/triad bench chats [CHATS]`. One user has them all, and each has 20 messages. It runs the
 * coordinator's own code on a state on disk, in one thread and without HTTP.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { manifestOf } from "../packages/agent-worker/src/authoring/manifest.ts";
import type { AdapterCall } from "../packages/coordinator/src/api/http/routes/protocol-routes.ts";
import { StateStore } from "../packages/coordinator/src/log/disk/state-store.ts";
import type { AdapterPorts } from "../packages/coordinator/src/protocols/adapter-ports.ts";
import { chatsAdapter } from "../packages/coordinator/src/protocols/ai-sdk/stored/chats-adapter.ts";
import { StoredChat } from "../packages/coordinator/src/protocols/ai-sdk/stored/stored-chat.ts";
import { applyEntry } from "../packages/coordinator/src/rules/state/apply.ts";
import { takeCheckpoint } from "../packages/coordinator/src/rules/state/store/checkpoint.ts";
import { hashManifest } from "../packages/coordinator/src/rules/state/team/registry.ts";
import { sha256 } from "../packages/coordinator/src/sha256.ts";
import type { Command } from "../packages/protocol/src/index.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import team from "./shared/noop-team.ts";
import { medianAndRange } from "./shared/statistics.ts";

const FEW = 100;
const TASKS = IS_BRIEF ? 1 : 10;
const READS = IS_BRIEF ? 3 : 300;
const TEXT =
  "A message of a hundred characters, which is about as long as a short answer of an assistant would be.";
const caller = { who: "web", space: "", can: [] };
const nothing = (): (() => void) => () => undefined;

const many = Number(process.argv[2] ?? 10_000);
if (!Number.isInteger(many) || many % FEW !== 0 || many <= 0) {
  console.log("bench chats [CHATS]\n\nCHATS is a multiple of 100. Default: 10000.");
  process.exit(process.argv[2] === "--help" ? 0 : 2);
}

function commit(state: StateStore, commands: readonly Command[]): void {
  const { writes, results } = applyEntry(state, commands, Date.now(), sha256);
  const refused = results.find(({ outcome }) => outcome !== "ok");
  if (refused !== undefined) throw new Error(JSON.stringify(refused));
  state.commit(writes, { index: state.applied.index + 1, term: 1 });
}

function message(state: StateStore, id: string, task: string): Command {
  const chat = new StoredChat({ state: state.history, sha256 }, caller, "ada", id);
  const head = chat.record()?.head;
  const place = {
    ...chat.names(TEXT),
    ...(head && { head }),
    message: task,
    form: `{"parts":[{"type":"text","text":${TEXT.length}}]}`,
  };
  const routing = { score: 0, runnerUp: null, candidates: [], reason: "best" } as const;
  const pick = {
    task,
    step: 1,
    member: 0,
    agent: "ping",
    worker: "w",
    workerToken: state.worker("w")?.token ?? 0,
    requires: {},
    routing,
  };
  return {
    type: "OpenTask",
    task,
    conversation: id,
    requestDigest: "",
    input: TEXT,
    observations: [],
    facts: {},
    user: "ada",
    to: "ping",
    strategy: { kind: "single" },
    maxTransitions: 0,
    sender: { digest: task, chat: task, place },
    assign: [pick],
  };
}

function answer(state: StateStore, task: string): Command {
  const step = { task, step: 1, member: 0, fence: state.task(task)?.step?.members[0]?.fence ?? 0 };
  const usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
  return {
    type: "StepFinished",
    ...step,
    output: TEXT,
    facts: {},
    usage,
    serviceMs: 1,
    next: { kind: "finish" },
    assign: [],
  };
}

async function filled(folder: string, chats: number): Promise<StateStore> {
  const state = StateStore.open(folder, (error) => {
    throw error;
  });
  const manifest = manifestOf(team);
  const digest = hashManifest(manifest, sha256);
  commit(state, [{ type: "RegisterTeam", manifest, digest }]);
  commit(state, [
    { type: "RegisterWorker", worker: "w", bootId: "b", digest, pid: 1, threads: 2, http: "" },
  ]);
  for (let first = 0; first < chats; first += FEW) {
    const ids = Array.from({ length: FEW }, (_, n) => `c${first + n}`);
    for (let n = 0; n < TASKS; n++) {
      commit(
        state,
        ids.map((id) => message(state, id, `${id}-${n}`)),
      );
      commit(
        state,
        ids.map((id) => answer(state, `${id}-${n}`)),
      );
    }
    takeCheckpoint(state, sha256);
    await state.flush();
  }
  return state;
}

async function timeMs(state: StateStore, operation: string, chat: number): Promise<number> {
  const ports = {
    state: state.history,
    sha256,
    reads: { current: nothing },
    onApplied: nothing,
    messenger: { onLiveEvents: nothing },
  };
  const request = {
    caller,
    headers: { "triad-user": "ada" },
    query: {},
    params: { chat: `c${chat}` },
  };
  const read = chatsAdapter(ports as unknown as AdapterPorts).operations[operation];
  const startMs = performance.now();
  JSON.stringify(await read?.({ request, reply: { header: nothing } } as unknown as AdapterCall));
  return performance.now() - startMs;
}

const folder = mkdtempSync(join(tmpdir(), "triad bench "));
try {
  const cases = [];
  for (const chats of [FEW, many]) {
    const state = await filled(mkdtempSync(join(folder, "state")), chats);
    cases.push({ chats, state, listed: [] as number[], opened: [] as number[] });
  }
  // In turns, so that both get the same compiled code and the same load. Each opens 100 of its
  // chats, three times.
  for (let n = 0; n < READS; n++) {
    for (const { chats, state, listed, opened } of cases) {
      listed.push(await timeMs(state, "listChats", 0));
      opened.push(await timeMs(state, "getChat", ((n % FEW) * chats) / FEW));
    }
  }
  console.log(
    "| chats | a page of 50 | an opened chat | state on disk |\n| --- | --- | --- | --- |",
  );
  for (const { chats, state, listed, opened } of cases) {
    const { stateBytes, stateFreeBytes } = state.sizes();
    const mib = ((stateBytes - stateFreeBytes) / 2 ** 20).toFixed(0);
    console.log(
      `| ${chats} | ${medianAndRange(listed, 1)} ms | ${medianAndRange(opened, 1)} ms | ${mib} MiB |`,
    );
    await state.close();
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
