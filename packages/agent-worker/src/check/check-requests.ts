/**
 * Checks the work that has not begun, for `triad deploy --check`: the new team must have an agent
 * for it, and that agent must accept its input. No step runs.
 */
import { findReceivers, MemoryLeader } from "@triad/coordinator/memory";
import { messageOf } from "@triad/protocol";
import type { PendingRequest } from "@triad/protocol/internal";
import { parseInput } from "../authoring/input/parse-input.ts";
import { manifestOf } from "../authoring/manifest.ts";
import type { AnswerSchema } from "../authoring/turn.ts";
import { CLOCK } from "../clock.ts";
import { sealed, unsealed } from "../replay/seal.ts";
import type { TaskForecast } from "./check-tasks.ts";
import { type DryStartPorts, SILENCE_MS } from "./dry-start.ts";
import { type Forecast, forecastObstacle, pickMostSerious } from "./forecast.ts";

const FITS: Forecast = { verdict: "fits", reason: "The new team has an agent that accepts it." };

export class RequestCheck {
  private readonly ports: Pick<DryStartPorts, "team" | "reader">;
  /** Has only the new team. It gets no task. */
  private readonly leader: MemoryLeader;

  /** @throws TriadError if a cluster would reject the team */
  constructor(ports: Pick<DryStartPorts, "team" | "reader">) {
    this.ports = ports;
    this.leader = new MemoryLeader(manifestOf(ports.team), {
      wallMs: () => CLOCK.wallMs(),
      run: () => undefined,
      abort: () => undefined,
    });
  }

  /** If several agents could get the request, the forecast is the most serious one of theirs. */
  async check(request: PendingRequest): Promise<TaskForecast> {
    const { id: task, kind, to, requires = {}, input } = request;
    const receivers = findReceivers(this.leader.state, request);
    const subject = { task, ...(kind !== "task" && { kind }) };
    const addressee = to ?? (Object.keys(requires).join(", ") || "the team");
    if ("problem" in receivers)
      return {
        ...subject,
        agent: addressee,
        verdict: "stops",
        reason: `The new team can't take this ${kind}: ${receivers.problem}`,
        remedy:
          "Keep the agent in the team until this work has ended, or cancel or replace the work.",
      };

    const forecasts: TaskForecast[] = [{ ...subject, agent: addressee, ...FITS }];
    for (const agent of receivers.agents) {
      const schema = this.ports.team.agents.find(({ name }) => name === agent)?.input;
      if (schema !== undefined && input !== undefined)
        forecasts.push({ ...subject, agent, ...(await this.checkInput(input, schema)) });
    }
    return pickMostSerious(forecasts);
  }

  private async checkInput(
    input: NonNullable<PendingRequest["input"]>,
    schema: AnswerSchema<unknown>,
  ): Promise<Forecast> {
    let text: string;
    try {
      text = typeof input === "string" ? input : await this.ports.reader.readBody(input);
    } catch (error) {
      return forecastObstacle({ kind: "read", detail: messageOf(error) });
    }

    // A schema may run any code of its author, so it is sealed like a step.
    const { promise, resolve } = Promise.withResolvers<Forecast>();
    const cancelTimer = CLOCK.schedule(SILENCE_MS, () =>
      resolve(forecastObstacle({ kind: "silence", detail: `${SILENCE_MS / 1_000} s` })),
    );
    const seal = {
      breach: (detail: string) => resolve(forecastObstacle({ kind: "seal", detail })),
      nowMs: () => unsealed(() => CLOCK.wallMs()),
    };
    sealed(seal, () => parseInput(text, schema)).then(
      (parsed) => resolve("problem" in parsed ? describeInvalidInput(parsed.problem) : FITS),
      (error) => resolve({ verdict: "unknown", reason: `The schema throws: ${messageOf(error)}` }),
    );
    return promise.finally(cancelTimer);
  }
}

const describeInvalidInput = (problem: string): Forecast => ({
  verdict: "stops",
  reason: `Its task would fail with TRIAD_INPUT_INVALID: ${problem}`,
  remedy: "Let the agent's `input` accept this input too, or cancel or replace the work.",
});
