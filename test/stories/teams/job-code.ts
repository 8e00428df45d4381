/** Does a job without a model: code makes the calls of each round, in a step or in a chat agent. */
import { NonRetryableError, type Tool, type Turn } from "triad";
import { type Call, type Job, listCalls, type ModelFault } from "../script/story.ts";
import { findReportJob, type Inquiry, isReport, PADDING, type Setup } from "../world/contract.ts";
import { findPatchedVersion } from "./paying-tool.ts";
import { get } from "./settings.ts";
import { type AnyTurn, createTools, readSetup, toSender } from "./tools.ts";

type Ending = { readonly output: string } | { readonly to: string; readonly input: string };

export async function doJobInStep(turn: Turn): Promise<ReturnType<Turn["finish" | "handoff"]>> {
  const ending = await doJob(turn, turn);
  return "to" in ending ? turn.handoff(ending) : turn.finish(ending);
}

/** @param turn for a chat agent, it has only `effect` */
export async function doJob(turn: Turn, view: AnyTurn): Promise<Ending> {
  const setup = await readSetup(toSender(view));
  const [, id, firstRound = "0"] = /(job\d+)(?: from round (\d+))?/.exec(view.input) ?? [];
  const job = isReport(view.input)
    ? findReportJob(setup.jobs, view.input)
    : setup.jobs.find((one) => one.id === id);
  if (job === undefined) return { output: "Finished." };
  return new JobRun(turn, view, setup, await createTools(view)).run(job, Number(firstRound));
}

class JobRun {
  private readonly turn: Turn;
  private readonly view: AnyTurn;
  private readonly setup: Setup;
  private readonly tools: Record<string, Tool>;

  constructor(turn: Turn, view: AnyTurn, setup: Setup, tools: Record<string, Tool>) {
    this.turn = turn;
    this.view = view;
    this.setup = setup;
    this.tools = setup.place === "wrapped" ? (turn.tools(tools) as Record<string, Tool>) : tools;
  }

  async run(job: Job, firstRound: number): Promise<Ending> {
    const { id, rounds } = job;
    const results: unknown[] = [];
    let callsBefore = 0;
    for (const [n, { calls, fault, handsOff }] of rounds.entries()) {
      const first = callsBefore;
      callsBefore += calls.length;
      if (n < firstRound) continue;
      await this.inquire(`[${id} round ${n}]`, fault, results, calls);
      const making = calls.map((call, i) => {
        const equals = calls.slice(0, i).filter((other) => other === call).length;
        return !this.hasMoved(call) && this.make(call, first + i, equals);
      });
      results.push(...(await Promise.all(making)));
      if (handsOff) return { to: this.view.agent, input: `Do ${id} from round ${n + 1}.` };
    }
    for (const [position, call] of listCalls(job).entries())
      if (this.hasMoved(call)) results.push(await this.make(call, position));
    await this.inquire(`[${id} end]`, job.fault, results);
    return { output: `Finished ${id}: ${results.filter(Boolean).join(", ").slice(0, 500)}` };
  }

  /** Every second version pays such a call at the end of the job. */
  private hasMoved(call: Call): boolean {
    if (typeof call !== "string" || this.setup.tools[call]?.edit !== "patched") return false;
    return findPatchedVersion(this.turn, call) % 2 === 0;
  }

  private inquire(
    mark: string,
    fault: ModelFault | undefined,
    results: unknown[],
    calls: readonly Call[] = [],
  ): Promise<void> {
    const tools = calls.filter((call) => typeof call === "string");
    const sender = toSender(this.view);
    const receipts = results.flatMap((result) => /^receipt\d+/.exec(String(result)) ?? []);
    const read = async (): Promise<void> => {
      const answer = await get<Inquiry>(sender.space, "inquire", {
        sender,
        mark,
        fault,
        tools,
        receipts,
      });
      if (answer === "fatal") throw new NonRetryableError("The bank has closed the account.");
      if (answer !== "") throw new Error("The bank is busy.");
    };
    return this.turn.effect("inquire", { mark }, read, { readOnly: true });
  }

  /**
   * Like a model, the code goes on after an error, unless the tool has `failsStep`.
   * @param equals how many calls of the same tool come before it in its round
   */
  private make(call: Call, position: number, equals = 0): Promise<unknown> {
    const isFatal = typeof call === "string" && this.setup.tools[call]?.failsStep;
    const making =
      typeof call === "string" ? this.pay(call, position, equals) : this.delegate(call);
    return isFatal ? making : making.catch((error: Error) => error.name);
  }

  private async pay(tool: string, position: number, equals: number): Promise<unknown> {
    const { turn, view, setup } = this;
    // Two equal effects may swap their records in a replay, and the bank would see one call twice.
    const label = setup.tools[tool]?.kind === "workflow" ? `${position} of ` : "";
    const order = label + toSender(view).space + (setup.hasLargeValues ? PADDING.question : "");
    const toolCallId = `${view.agent}-${position}-${view.task}`;
    const context = {
      toolCallId,
      messages: [],
      turn,
      user: view.user,
      facts: {},
      context: { equals },
    };
    const ofPlace = setup.place === "wrapped" ? { toolCallId, messages: [] } : context;
    return this.tools[tool]!.execute!({ order } as never, ofPlace as never);
  }

  private async delegate({ id, isBackground }: Job): Promise<string> {
    const { turn } = this;
    const request = { id, input: `Do ${id}.${this.setup.hasLargeValues ? PADDING.message : ""}` };
    if (!isBackground) return (await turn.call(turn.agent, request)).output;
    return turn.start(turn.agent, { ...request, report: true });
  }
}
