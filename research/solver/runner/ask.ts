/**
 * Sends questions to a cluster, many at once: as a single task that the reader agent hands on, to
 * one agent by name, or to an ensemble. Also gives feedback on the answers. The cluster only gets a
 * question's text and, with feedback, whether the answer was right.
 */
import type { SubmitRequest, TaskView, TriadClient } from "@triad/client";
import { READING } from "../team/answerers.ts";
import type { Kind } from "../team/questions/kinds.ts";
import { isRight, type Question } from "../team/questions/question.ts";

/**
 * The deadline of a task, long enough for an election. After it, the question counts as unanswered.
 */
const DEADLINE_MS = 120_000;
/** How long to wait for the end of a task. */
const TASK_TIMEOUT_MS = 300_000;
/**
 * The weight of an agent's own skill when it is tested. Enough to exclude all other agents, but too
 * small to affect what is learned about the kind of question.
 */
const OWN_SKILL_SHARE = 0.001;

export interface Answered {
  readonly question: Question;
  readonly task: TaskView;
}

/** Processes all items with this many in parallel. Stops at the first failure. */
export async function inLanes<T>(
  items: readonly T[],
  lanes: number,
  take: (item: T) => Promise<void>,
): Promise<void> {
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let item = items[next++]; item !== undefined; item = items[next++]) await take(item);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

export class Asker {
  /** The number of submitted tasks. */
  asked = 0;
  private readonly client: TriadClient;

  constructor(client: TriadClient) {
    this.client = client;
  }

  /** Asks without naming the kind of question; the reader agent finds it out. */
  routed(question: Question): Promise<Answered> {
    return this.ask(question, { requires: { [READING]: 1 } });
  }

  /** Asks one particular agent, with the kind that was read from the text. */
  examined(question: Question, kind: Kind, agent: string): Promise<Answered> {
    return this.ask(question, { requires: { [kind]: 1, [agent]: OWN_SKILL_SHARE } });
  }

  ensemble(
    question: Question,
    kind: Kind,
    agents: number,
    aggregate: "weighted" | "majority",
  ): Promise<Answered> {
    return this.ask(question, {
      requires: { [kind]: 1 },
      strategy: { kind: "ensemble", agents, aggregate },
    });
  }

  /**
   * Gives feedback on the answer of the task's last step. A failed task has no answer, and the
   * cluster has already learned from the failure.
   */
  async teach({ question, task }: Answered): Promise<void> {
    if (task.status === "completed")
      await this.client.feedback(task.task, {
        quality: isRight(task.output, question.gold) ? 1 : 0,
      });
  }

  private async ask(
    question: Question,
    how: Pick<SubmitRequest, "requires" | "strategy">,
  ): Promise<Answered> {
    this.asked++;
    const task = await this.client.submit({
      input: question.text,
      deadlineMs: DEADLINE_MS,
      ...how,
    });
    return { question, task: await task.ended({ timeoutMs: TASK_TIMEOUT_MS }) };
  }
}
