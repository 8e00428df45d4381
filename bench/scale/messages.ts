/** Measures the leader's time for a first and a late message. The releases take turns. */
import { setTimeout as pause } from "node:timers/promises";
import { CLUSTER_SIZE, IS_BRIEF } from "../shared/brief.ts";
import { mainThreadUs, peakRssMib } from "../shared/processes.ts";
import { progressLine } from "../shared/progress-line.ts";
import { type Chat, ChatCluster, createChat, runUsers } from "./chat-cluster.ts";
import type { ScaleOptions } from "./options.ts";

const {
  chats: LONG_CHATS,
  streams: STREAMS,
  earlier: EARLIER,
  rounds: ROUNDS,
  tokens,
} = IS_BRIEF
  ? { chats: 1, streams: 1, earlier: 1, rounds: 1, tokens: 3 }
  : { chats: 13, streams: 60, earlier: 27, rounds: 5, tokens: 300 };
const ARRIVAL_MS = 30;

export interface MessageCosts {
  readonly release: string;
  readonly figures: Record<string, number>;
}

interface Subject extends MessageCosts {
  readonly cluster: ChatCluster;
  readonly chats: readonly Chat[];
}

const continueChats = ({ cluster, chats }: Subject): Promise<unknown[]> =>
  Promise.all(chats.map((chat) => cluster.say(chat, { tokens, callsTool: true })));

const beginChats = ({ cluster }: Subject): Promise<unknown[]> =>
  Promise.all(
    Array.from({ length: STREAMS }, async (_, n) => {
      await pause(n * ARRIVAL_MS);
      await cluster.say(createChat(), { tokens, tokenMs: 20 });
    }),
  );

const WORKLOADS = {
  "the leader's ms, messages 28 to 32": continueChats,
  "the leader's ms, first message": beginChats,
};

export async function measureMessages(
  options: ScaleOptions,
  modelUrl: string,
): Promise<readonly MessageCosts[]> {
  await using clusters = new AsyncDisposableStack();
  const subjects: Subject[] = [];
  for (const project of options.package.length === 0 ? [undefined] : options.package) {
    const release = project ?? "this checkout";
    progressLine(`warming ${release}`);
    const { workers } = CLUSTER_SIZE;
    const cluster = clusters.use(await ChatCluster.start(modelUrl, workers, project));
    const subject = {
      release,
      cluster,
      chats: Array.from({ length: LONG_CHATS }, createChat),
      figures: {},
    };
    await runUsers(cluster, STREAMS, (answers) => answers < workers * options.warm);
    for (let n = 0; n < EARLIER; n++) {
      await continueChats(subject);
    }
    subjects.push(subject);
  }

  for (const [figure, send] of Object.entries(WORKLOADS)) {
    progressLine(figure);
    for (const subject of Array.from({ length: ROUNDS }, () => subjects).flat()) {
      const processes = await subject.cluster.listProcesses();
      const leader = Number(processes.find(({ name }) => name === "leader")?.pid);
      const beforeUs = mainThreadUs(leader);
      const answers = await send(subject);
      const ms = (mainThreadUs(leader) - beforeUs) / 1_000 / answers.length;
      subject.figures[figure] = (subject.figures[figure] ?? 0) + ms / ROUNDS;
    }
  }

  for (const { cluster, figures } of subjects) {
    for (const { name, pid } of await cluster.listProcesses()) {
      const figure = `peak MiB, ${name}`;
      figures[figure] = Math.max(figures[figure] ?? 0, peakRssMib(pid));
    }
  }
  return subjects.map(({ release, figures }) => ({ release, figures }));
}
