/** What `triad deploy --check` needs of a worker: a team with its version, and the check itself. */
import type { WaitingStepPage } from "@triad/protocol/internal";
import { digestOf, manifestOf } from "../authoring/manifest.ts";
import { RequestCheck } from "../check/check-requests.ts";
import { checkTasks, type TaskForecast } from "../check/check-tasks.ts";
import { createClusterReader, type ReadForStep } from "../check/cluster-reader.ts";
import type { DryStartPorts } from "../check/dry-start.ts";
import { watchVolatileValues } from "../effects/input/volatile-values.ts";
import { loadTeam } from "../process/threads/load-team.ts";
import { CodeKeeper, versionOf } from "../process/threads/team-code.ts";
import { LAZY_SDK } from "./lazy-sdk.ts";
import { TeamModels } from "./models/team-models.ts";
import { openContext } from "./open-context.ts";

export interface TeamCheck {
  readonly version: string;
  check(page: WaitingStepPage): Promise<readonly TaskForecast[]>;
}

/** Loads the team as a worker's thread does. @throws TriadError if it can't be loaded */
export async function loadForCheck(teamUrl: string, read: ReadForStep): Promise<TeamCheck> {
  watchVolatileValues();
  const keeper = new CodeKeeper(undefined);
  const team = await loadTeam(teamUrl);
  // The matcher tells by the version which records other code has made.
  const version = versionOf(digestOf(manifestOf(team)), keeper.stop(), teamUrl);
  const models = new TeamModels({ teamUrl, env: process.env });
  const ports: DryStartPorts = {
    team,
    version,
    reader: createClusterReader(read),
    model: (agent, other) => models.of(agent, other),
    sdk: LAZY_SDK,
    openContext,
  };
  const requestCheck = new RequestCheck(ports);
  return {
    version,
    async check({ steps, requests = [] }) {
      const forecasts = [...(await checkTasks(steps, ports))];
      // One after the other, because an input may be large.
      for (const request of requests) forecasts.push(await requestCheck.check(request));
      return forecasts;
    },
  };
}
