/** What the API reads of actors, and what that costs. */
import { encodeActorMessage, idIn } from "@triad/protocol";
import { afterEach, expect, it, vi } from "vitest";
import { type ActorQuery, ActorReads } from "../../../packages/coordinator/src/api/reads/actors.ts";
import { taskTrace } from "../../../packages/coordinator/src/api/tracing/task-trace.ts";
import { openTask, sha256 } from "../../../packages/coordinator/test/state/memory-state.ts";
import { account, defineClerk, openBank } from "./bank.ts";

afterEach(() => vi.restoreAllMocks());

const readBody = (): never => expect.unreachable("no text is stored outside the log");
const address = { space: "", name: "account", key: "ada" };

async function openReads() {
  const bank = openBank([defineClerk((turn) => turn.actor(account, "ada").deposit({ euros: 1 }))]);
  await bank.chat.say("Deposit");
  let count = 0;
  const deposit = (key: string, space = ""): Promise<void> => {
    const [task, conversation] = [idIn(space, `m${++count}`), idIn(space, `a${count}`)];
    const input = encodeActorMessage("deposit", { euros: 1 });
    const order = { conversation, to: "account", actorKey: key, input, requires: {} };
    return bank.apply(openTask(task, order));
  };
  return { ...bank, deposit, reads: new ActorReads(bank.leader.state, readBody) };
}

it("reads as many records of an actor with a long past and a long queue", async () => {
  const { chat, leader, deposit, reads } = await openReads();
  const countReads = (): number => {
    const get = vi.spyOn(leader.state, "get");
    expect(reads.view(address).queue).toHaveLength(10);
    const { length } = get.mock.calls;
    get.mockRestore();
    return length;
  };
  const block = async (signal: string, queued: number): Promise<void> => {
    await chat.actor(account, "ada").send.ping({ path: [], signal });
    for (let n = 0; n < queued; n++) await deposit("ada");
  };

  await block("first", 20);
  const before = countReads();
  await chat.signal("first");
  await block("second", 300);
  expect(reads.view(address)).toMatchObject({ queued: 300, state: { balance: 21 } });
  expect(countReads()).toBe(before);
});

it("pages through the actors of all tenants, or of one", async () => {
  const { deposit, reads } = await openReads();
  for (const space of ["a", "a-b", "a0"]) for (const key of ["x", "y"]) await deposit(key, space);
  const listAll = async (query: Partial<ActorQuery>): Promise<string> => {
    const { actors, next } = await reads.list({ limit: 1, ...query });
    const page = actors.map(({ space = "", key }) => `${space}:${key}`).join(" ");
    return next === undefined ? page : `${page} ${await listAll({ ...query, after: next })}`;
  };
  const all = ":ada a-b:x a-b:y a:x a:y a0:x a0:y";
  expect([await listAll({}), await listAll({ name: "account", limit: 3 })]).toEqual([all, all]);
  expect([await listAll({ space: "a" }), await listAll({ space: "" })]).toEqual([
    "a:x a:y",
    ":ada",
  ]);
  // An account is not declared `ofUser`.
  expect([await listAll({ name: "clerk" }), await listAll({ user: "ada" })]).toEqual(["", ""]);
});

it("is not available below feature level 11", async () => {
  const { leader, reads } = await openReads();
  vi.spyOn(leader.state, "level").mockReturnValue(10);
  const unavailable = { code: "TRIAD_NOT_AVAILABLE" };
  expect(reads.checkHandler("account", "deposit")).toMatchObject(unavailable);
  expect(() => reads.view(address)).toThrow(expect.objectContaining(unavailable));
  await expect(reads.list({ limit: 1 })).rejects.toMatchObject(unavailable);
});

it("traces a message in the trace of its caller", async () => {
  const { leader, reads } = await openReads();
  const [entry] = leader.state.conversationTasks(reads.view(address).conversation ?? "");
  const message = leader.task(entry?.task ?? "");
  const traces = [message, leader.task(message.parent?.task ?? "")].map((task) =>
    taskTrace(leader.state as never, task, readBody, sha256),
  );
  const [ofMessage = [], ofCaller = []] = await Promise.all(traces);
  expect(ofMessage.length).toBeGreaterThan(1);
  expect(ofMessage[0]?.traceId).toBe(ofCaller[0]?.traceId);
});
