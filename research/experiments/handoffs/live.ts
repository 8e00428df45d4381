/**
 * Runs the same chains through a live cluster. Every hop is a hand-off that a majority of
 * coordinators has on disk. The agents write the prompts they were given to a ledger outside the
 * cluster. The ledger is scored against the script, and the transcript's hash chain is recomputed.
 */
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ConversationView, TriadClient } from "@triad/client";
import { TestCluster } from "@triad/testkit";
import { chainHolds } from "../../concierge/runner/chain.ts";
import { type HopRecord, scoreContext } from "../../concierge/score/context-kept.ts";
import { sameFacts } from "../../concierge/score/same-facts.ts";
import type { Json, Measurement } from "../harness/experiment.ts";
import { BUDGETS } from "./chains.ts";
import { readView, scoreReading } from "./reader.ts";
import { type RelayLine, type RelayOrder, relaySteps } from "./relay.ts";
import { type ChainScript, chainScript, factsAfter } from "./script.ts";

/** The longest time for one chain, including an outage. */
const CHAIN_MS_MAX = 300_000;

export type Negotiation = "on" | "standstill";

/** The measurements of one conversation. Lists have one value per checkpoint. */
export interface LiveChain {
  readonly seed: number;
  readonly status: string;
  readonly steps: number;
  readonly handoffs: number;
  readonly lostFacts: number;
  readonly chainVerified: boolean;
  /**
   * Negative control for `chainVerified`: after one event in the middle is changed, the hash chain
   * must no longer verify.
   */
  readonly tamperingSeen: boolean;
  /** Whether every hop was committed with the words and facts of the script. */
  readonly asSaid: boolean;
  /** The recall of `turn.facts`. */
  readonly slotRecall: readonly number[];
  readonly view: Readonly<Record<string, readonly number[]>>;
  /** The share of details that `turn.recall` found at the last hop. */
  readonly recalled: number;
}

export class LiveRelay implements AsyncDisposable {
  readonly #cluster: TestCluster;
  readonly #client: TriadClient;
  readonly #folder: string;

  private constructor(cluster: TestCluster, client: TriadClient, folder: string) {
    this.#cluster = cluster;
    this.#client = client;
    this.#folder = folder;
  }

  static async begin(negotiation: Negotiation): Promise<LiveRelay> {
    const folder = await mkdtemp(join(tmpdir(), "triad-handoffs-"));
    mkdirSync(join(folder, "ledger"));
    try {
      const cluster = await TestCluster.start({
        team: join(import.meta.dirname, "team.ts"),
        workers: 2,
        threads: 1,
        env: {
          TRIAD_HANDOFFS_LEDGER: join(folder, "ledger"),
          ...(negotiation === "standstill" ? { TRIAD_HANDOFFS_STANDSTILL: "1" } : {}),
        },
      });
      try {
        await cluster.steady();
        return new LiveRelay(
          cluster,
          await TriadClient.connect({ urls: cluster.info.http }),
          folder,
        );
      } catch (error) {
        await cluster[Symbol.asyncDispose]();
        throw error;
      }
    } catch (error) {
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  /** Runs one chain per seed, all at the same time. */
  async run(
    seeds: readonly number[],
    facts: number,
    checkpoints: readonly number[],
    signal: AbortSignal,
  ): Promise<Measurement> {
    const hops = Math.max(...checkpoints);
    const chains = await Promise.all(
      seeds.map((seed) => this.#chain({ seed, facts, hops, checkpoints }, signal)),
    );
    return {
      clock: "wall",
      model: "none",
      where: "live cluster",
      values: { chains: chains as unknown as Json },
    };
  }

  async #chain(order: RelayOrder, signal: AbortSignal): Promise<LiveChain> {
    const script = chainScript(order.seed, order.facts, order.hops);
    const planned = relaySteps(order.hops);
    const task = await this.#client.submit({
      input: JSON.stringify(order),
      requires: { [planned[0]!.agent]: 1 },
      maxTransitions: planned.length,
      facts: Object.fromEntries(
        [...factsAfter(script.opening)].map(([name, { value }]) => [name, value]),
      ),
      observations: script.opening.map(({ by, text }) => ({ by, text })),
    });
    const ended = await task.ended({ timeoutMs: CHAIN_MS_MAX, signal });
    const conversation = await this.#client.conversation(task.conversation);
    const lines = new Map(
      this.#ledger(task.conversation).map((line) => [`${line.step}/${line.attempt}`, line]),
    );
    const committed = ended.steps.map(({ n, attempt }) => lines.get(`${n}/${attempt}`));
    const context = scoreContext(hopRecords(task.conversation, script, planned, committed));
    return {
      seed: order.seed,
      status: ended.status,
      steps: ended.steps.length,
      handoffs: context.handoffs,
      lostFacts: context.lost.length,
      chainVerified: chainHolds(conversation),
      tamperingSeen: !chainHolds(tampered(conversation)),
      asSaid: planned.every(({ agent, hop }, at) => {
        const step = ended.steps[at];
        const isOwn = step?.agent === agent;
        return (
          isOwn &&
          (hop === 0 ||
            (step.output === script.hops[hop - 1]!.text &&
              sameFacts(step.facts, script.hops[hop - 1]!.facts)))
        );
      }),
      ...recallsOf(script, order, committed),
    };
  }

  #ledger(conversation: string): readonly RelayLine[] {
    const folder = join(this.#folder, "ledger");
    return readdirSync(folder).flatMap((file) =>
      readFileSync(join(folder, file), "utf8")
        .split("\n")
        // Another conversation's last line may still be incomplete, so this parses only its own
        // lines.
        .filter((line) => line.startsWith(`{"conversation":${JSON.stringify(conversation)},`))
        .map((line) => JSON.parse(line) as RelayLine),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
    await this.#cluster[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

function tampered({ root, events }: ConversationView): Pick<ConversationView, "root" | "events"> {
  const middle = Math.floor(events.length / 2);
  return {
    root,
    events: events.map((event, at) =>
      at === middle ? { ...event, text: `${event.text} Indeed.` } : event,
    ),
  };
}

/**
 * Takes the prompts from the ledger and the returned facts from the script. A step without a ledger
 * line counts as given nothing, so all its facts are lost.
 */
function hopRecords(
  conversation: string,
  script: ChainScript,
  planned: ReturnType<typeof relaySteps>,
  committed: readonly (RelayLine | undefined)[],
): readonly HopRecord[] {
  const opening = Object.fromEntries(
    [...factsAfter(script.opening)].map(([name, { value }]) => [name, value]),
  );
  const first: HopRecord = {
    dialogue: conversation,
    hop: 0,
    agentFrom: undefined,
    agentTo: "guest",
    prompt: "",
    factsReturned: opening,
  };
  const steps = planned.map(
    ({ agent, hop }, at): HopRecord => ({
      dialogue: conversation,
      hop: at + 1,
      agentFrom: planned[at - 1]?.agent ?? "guest",
      agentTo: agent,
      prompt: committed[at]?.prompt ?? "",
      factsReturned: hop === 0 ? {} : script.hops[hop - 1]!.facts,
    }),
  );
  return [first, ...steps];
}

function recallsOf(
  script: ChainScript,
  { checkpoints, hops }: RelayOrder,
  committed: readonly (RelayLine | undefined)[],
) {
  const lineAt = (hop: number): RelayLine | undefined =>
    committed.find((line) => line?.hop === hop);
  // A step sees only what was said before it.
  const requiredAt = (hop: number) =>
    factsAfter([...script.opening, ...script.hops.slice(0, hop - 1)]);
  const found = lineAt(hops)?.recalled ?? [];
  return {
    slotRecall: checkpoints.map((hop) => {
      const required = [...requiredAt(hop)];
      const facts = lineAt(hop)?.facts ?? {};
      return required.filter(([name, { value }]) => facts[name] === value).length / required.length;
    }),
    view: Object.fromEntries(
      BUDGETS.map((budget) => [
        String(budget),
        checkpoints.map(
          (hop) =>
            scoreReading(readView(lineAt(hop)?.prompts[String(budget)] ?? ""), requiredAt(hop))
              .right,
        ),
      ]),
    ),
    recalled:
      script.details.filter(({ thing, place }, at) =>
        found[at]?.some((text) => readView(text).get(thing) === place),
      ).length / script.details.length,
  };
}
