/**
 * Runs conversations through the cluster like users: one task per turn, one after another. A
 * recorded user says the next line whatever the team answers, and the recorded system's answer is
 * added to the transcript before it. A simulated user hears the team's own answer. Under
 * `--nlu rules`, only words are sent.
 */
import type { TaskView, TriadClient } from "@triad/client";
import type { Script } from "../conversations/script.ts";
import type { Dialogue } from "../team/index.ts";
import { ORACLE_FACT } from "../team/team.ts";

export interface TurnRun {
  readonly dialogue: string;
  readonly conversation: string;
  readonly turn: number;
  readonly task: string;
  /** Undefined if the task's end was not seen in time: the task is lost. */
  readonly result: TaskView | undefined;
}

export interface DriveOptions {
  readonly client: TriadClient;
  readonly nlu: "rules" | "oracle";
  readonly concurrency: number;
  /** Time limit for a task, including an outage meanwhile. */
  readonly taskTimeoutMs: number;
  readonly onTurn: (run: TurnRun) => void;
  readonly onDialogue: () => void;
}

export class Drive {
  /** Tasks that were accepted and have not ended. */
  inFlight = 0;
  readonly turns: TurnRun[] = [];
  /** The first run of each script with its labels, for the scorers. */
  readonly dialogues: Dialogue[] = [];
  private readonly options: DriveOptions;

  constructor(options: DriveOptions) {
    this.options = options;
  }

  /**
   * Runs several scripts in parallel until `next` returns none. `round` distinguishes repetitions
   * of a script.
   */
  async run(
    next: () => { readonly script: Script; readonly round: number } | undefined,
  ): Promise<void> {
    const lane = async (): Promise<void> => {
      for (let item = next(); item !== undefined; item = next()) {
        await this.conversation(item.script, item.round);
        this.options.onDialogue();
      }
    };
    await Promise.all(Array.from({ length: this.options.concurrency }, lane));
  }

  private async conversation(script: Script, round: number): Promise<void> {
    const session = script.begin();
    const conversation = `${script.id.replace(/[^A-Za-z0-9_-]/g, "-")}-${round}`;
    let result: TaskView | undefined;
    for (let turn = 0; ; turn++) {
      const said = session.next(result === undefined ? undefined : answerOf(result));
      if (said === undefined) break;
      const acts = this.options.nlu === "oracle" ? session.acts() : undefined;
      const task = await this.options.client.submit({
        input: said.user,
        conversation,
        idempotencyKey: `${conversation}-${turn}`,
        ...(said.observed === undefined
          ? {}
          : { observations: [{ by: "system", text: said.observed }] }),
        ...(acts === undefined
          ? {}
          : { facts: { [ORACLE_FACT]: acts.map((act) => ({ ...act })) } }),
      });
      this.inFlight++;
      result = await ending(task, this.options.taskTimeoutMs);
      this.inFlight--;
      const run: TurnRun = { dialogue: script.id, conversation, turn, task: task.id, result };
      this.turns.push(run);
      this.options.onTurn(run);
      if (result?.status !== "completed") break;
    }
    if (round === 0) this.dialogues.push(session.dialogue());
  }
}

/** What the user hears: the outputs of all agents of the turn, in order. */
function answerOf(task: TaskView): string {
  return task.steps.map(({ output }) => output).join(" ");
}

/** The task's end, whatever the status; undefined if it was not seen in time. */
async function ending(
  task: Awaited<ReturnType<TriadClient["submit"]>>,
  timeoutMs: number,
): Promise<TaskView | undefined> {
  try {
    return await task.ended({ timeoutMs });
  } catch (error) {
    if (error instanceof DOMException && error.name === "TimeoutError") return undefined;
    throw error;
  }
}
