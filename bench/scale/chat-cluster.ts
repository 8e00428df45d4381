/** A cluster with the team of `bench agents`, and users who chat with it through `streamChat`. */
import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TriadClient } from "@triad/client";
import { eventually, TestCluster } from "@triad/testkit";
import { readUIMessageStream, type UIMessage } from "ai";
import type { Script } from "../agents/simulated-model.ts";
import { prepareTriad } from "../agents/triad-files.ts";
import { CLUSTER_SIZE } from "../shared/brief.ts";
import type { NamedProcess } from "../shared/processes.ts";

/** A user's message is this as JSON, and tells the simulated model what to do. */
export interface Order {
  readonly tokens: number;
  readonly tokenMs?: number;
  readonly callsTool?: boolean;
}

export interface Chat {
  readonly id: string;
  readonly messages: UIMessage[];
}

/** Throttled processes are silent for a while, which must not count as a failure. */
const PATIENCE = { TRIAD_ELECTION_TIMEOUT_MS: "8000", TRIAD_WORKER_SILENCE_MS: "60000" };

const writeAnswer = ({ tokens }: Order): string => `${"abc ".repeat(tokens - 1)}end.`;

export const followOrder: Script = ({ messages }) => {
  const order: Order = JSON.parse(
    String(messages.findLast(({ role }) => role === "user")?.content),
  );
  if (order.callsTool && messages.at(-1)?.role === "user") {
    const input = { record: 20 * messages.length + 12 };
    return { text: "", call: { id: `call_${randomUUID()}`, name: "booking_action_1", input } };
  }
  return { ...order, text: writeAnswer(order) };
};

export const createChat = (): Chat => ({ id: randomUUID(), messages: [] });

export class ChatCluster implements AsyncDisposable {
  readonly #cluster: TestCluster;
  readonly #client: TriadClient;
  readonly #term: number;

  /** @param project has an installed release, whose own client is used too */
  static async start(modelUrl: string, workers: number, project?: string): Promise<ChatCluster> {
    const { main, team } = prepareTriad(project, tmpdir());
    const cluster = await TestCluster.start({
      main,
      team,
      workers,
      coordinators: CLUSTER_SIZE.coordinators,
      env: { ...PATIENCE, BENCH_MODEL_URL: modelUrl },
    });
    const { coordinators, leader, term } = await cluster.steady();
    // The leader's address comes first, as it does in one cluster of three.
    const urls = coordinators
      .toSorted((a, b) => Number(b.id === leader) - Number(a.id === leader))
      .map(({ http }) => http);
    const library: { TriadClient: typeof TriadClient } = await import(
      project ? join(project, "node_modules/triad/lib/triad/dist/client.js") : "@triad/client"
    );
    const client = await library.TriadClient.connect({ urls, tryMs: 60_000, retryMs: 120_000 });
    return new ChatCluster(cluster, client, term);
  }

  private constructor(cluster: TestCluster, client: TriadClient, term: number) {
    this.#cluster = cluster;
    this.#client = client;
    this.#term = term;
  }

  /** Their names are their roles. Throws after an election, which would spoil the figures. */
  async listProcesses(): Promise<readonly NamedProcess[]> {
    const { coordinators, workers, leader, term } = await this.#cluster.view();
    if (term !== this.#term) {
      throw new Error("the cluster has had an election; repeat the run on a quiet machine");
    }
    return [
      ...coordinators.map(({ id, pid }) => ({ name: id === leader ? "leader" : "follower", pid })),
      ...workers.flatMap(({ state, pid }) => (state === "down" ? [] : { name: "worker", pid })),
      { name: "NATS", pid: this.#cluster.info.pids.nats },
    ];
  }

  async scale(count: number): Promise<void> {
    const { dataDir } = this.#cluster;
    const { code, stderr } = await this.#cluster.cli([
      "scale",
      "workers",
      `${count}`,
      "--data-dir",
      dataDir,
    ]);
    if (code !== 0) {
      throw new Error(stderr);
    }
    await eventually(`${count} workers are left`, async () => {
      const processes = await this.listProcesses();
      return processes.filter(({ name }) => name === "worker").length === count;
    });
  }

  /** Adds a message and its answer to the chat. Throws if the answer is wrong. */
  async say({ id, messages }: Chat, order: Order): Promise<void> {
    messages.push({
      id: randomUUID(),
      role: "user",
      parts: [{ type: "text", text: JSON.stringify(order) }],
    });
    const stream = await this.#client.streamChat({
      id,
      messages,
      agent: "support",
      messageId: randomUUID(),
    });
    const answer = (
      await Array.fromAsync(readUIMessageStream({ stream, terminateOnError: true }))
    ).at(-1);
    const text = answer?.parts.findLast((part) => part.type === "text")?.text;
    if (answer === undefined || text !== writeAnswer(order)) {
      throw new Error(`the answer is wrong: ${text}`);
    }
    messages.push(answer);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster[Symbol.asyncDispose]();
  }
}

const ORDER: Order = { tokens: 100 };
const CHAT_MESSAGES = 10;

/** When an answer began and ended. */
export type Span = readonly [fromMs: number, toMs: number];

/** Each user writes again at once after an answer. */
export async function runUsers(
  cluster: ChatCluster,
  users: number,
  goesOn: (answers: number) => boolean,
  order: Partial<Order> = {},
): Promise<readonly Span[]> {
  const spans: Span[] = [];
  const runUser = async (user: number): Promise<void> => {
    // The users begin their new chats at different times.
    for (let n = user, chat = createChat(); goesOn(spans.length); n++) {
      if (n % CHAT_MESSAGES === 0) {
        chat = createChat();
      }
      const fromMs = performance.now();
      await cluster.say(chat, { ...ORDER, ...order });
      spans.push([fromMs, performance.now()]);
    }
  };
  await Promise.all(Array.from({ length: users }, (_, user) => runUser(user)));
  return spans;
}
