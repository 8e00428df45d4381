/**
 * Checks the work that has not begun, for `triad deploy --check`: the new team must have an agent
 * for it, and that agent must accept its input, or an actor's stored state. No step runs.
 */

import { findReceivers, MemoryLeader } from "@triad/coordinator/memory";
import { type Json, messageOf, parseState, TriadError } from "@triad/protocol";
import type { PendingRequest } from "@triad/protocol/internal";
import { listIgnoredFields, toJson } from "../authoring/actors/actor-state.ts";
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
    const { id: task, kind, to, requires = {}, input, state } = request;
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
          kind === "actor"
            ? "Keep the actor in the team, or first remove each one with `triad actors delete`."
            : "Keep the agent in the team until this work has ended, or cancel or replace the work.",
      };

    const forecasts: TaskForecast[] = [{ ...subject, agent: addressee, ...FITS }];
    for (const agent of receivers.agents) {
      const schemas = this.ports.team.agents.find(({ name }) => name === agent);
      if (schemas?.input !== undefined && input !== undefined)
        forecasts.push({ ...subject, agent, ...(await this.checkInput(input, schemas.input)) });
      if (schemas?.state !== undefined && state !== undefined)
        forecasts.push({ ...subject, agent, ...(await checkState(agent, state, schemas.state)) });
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
    return runSchema(async () => {
      const parsed = await parseInput(text, schema);
      return "problem" in parsed ? describeInvalidInput(parsed.problem) : FITS;
    });
  }
}

function checkState(name: string, state: string, schema: AnswerSchema<unknown>): Promise<Forecast> {
  return runSchema(async () => {
    try {
      const stored: Json = JSON.parse(state);
      const parsed = toJson(await parseState(name, schema, JSON.parse(state)));
      const fields = (await listIgnoredFields(schema, stored, parsed)).map((path) =>
        path.join("."),
      );
      if (fields.length === 0) return FITS;
      return {
        verdict: "unknown",
        reason: `The new \`state\` schema ignores stored fields, so handlers no longer see them: ${fields.join(", ")}`,
        remedy:
          "If a field was renamed, convert it with `z.preprocess`. To erase one, keep it as optional, and `delete` it in a handler.",
      };
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      return {
        verdict: "stops",
        reason: `Each message would fail with ${error.code}: ${error.message}`,
        remedy: "Give new fields a default, and let the `state` schema convert the older form.",
      };
    }
  });
}

/** A schema may run any code of its author, so it is sealed like a step. */
function runSchema(parse: () => Promise<Forecast>): Promise<Forecast> {
  const { promise, resolve } = Promise.withResolvers<Forecast>();
  const cancelTimer = CLOCK.schedule(SILENCE_MS, () =>
    resolve(forecastObstacle({ kind: "silence", detail: `${SILENCE_MS / 1_000} s` })),
  );
  const seal = {
    breach: (detail: string) => resolve(forecastObstacle({ kind: "seal", detail })),
    nowMs: () => unsealed(() => CLOCK.wallMs()),
  };
  sealed(seal, parse).then(resolve, (error) =>
    resolve({ verdict: "unknown", reason: `The schema throws: ${messageOf(error)}` }),
  );
  return promise.finally(cancelTimer);
}

const describeInvalidInput = (problem: string): Forecast => ({
  verdict: "stops",
  reason: `Its task would fail with TRIAD_INPUT_INVALID: ${problem}`,
  remedy: "Let the agent's `input` accept this input too, or cancel or replace the work.",
});
