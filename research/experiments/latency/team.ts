/**
 * The team of `experiment latency`. Its agents sleep for as long as the simulated model would take,
 * at the experiment's time scale, and fail when the random numbers say so. TRIAD_LATENCY_SETTING is
 * the setting as JSON, from which the experiment and the team build the same world.
 */

import { setTimeout as sleep } from "node:timers/promises";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { DECLARED } from "./learned-policy.ts";
import { type LiveOrder, type LiveSetting, LONE, LONE_STEPS, liveBackoffMs } from "./live-world.ts";
import { serviceMsOf } from "./models.ts";
import { ATTEMPTS_MAX } from "./simulate.ts";
import { CAPACITY, type SimulatedAgent, SKILLS, type World, worldOf } from "./world.ts";

const given = process.env["TRIAD_LATENCY_SETTING"];
if (given === undefined) throw new Error("TRIAD_LATENCY_SETTING is not set");
const setting = JSON.parse(given) as LiveSetting;
const world: World = worldOf(setting);

async function act(self: SimulatedAgent, turn: Turn): Promise<StepResult> {
  const { task } = JSON.parse(turn.input) as LiveOrder;
  if (task === LONE)
    return turn.step < LONE_STEPS ? turn.handoff({ requires: { [SKILLS[0]!]: 1 } }) : turn.finish();
  const { steps } = world.tasks[task]!;
  const step = steps[turn.step - 1]!;
  const { normal, outcome } = step.attempt(turn.attempt);
  const begunAt = performance.now();
  await sleep(
    serviceMsOf(self.speed, normal, step.contextTokens, step.answerTokens) / setting.timeScale,
    undefined,
    {
      signal: turn.signal,
    },
  );
  if (outcome >= self.success[step.skill]!)
    throw new Error("the draw of this attempt is a failure");
  const next = steps[turn.step];
  // How long the sleep really took.
  const output = String(performance.now() - begunAt);
  return next === undefined
    ? turn.finish({ output })
    : turn.handoff({ output, requires: { [next.skill]: 1 } });
}

const agent = (self: SimulatedAgent): StepAgentOptions =>
  defineAgent({
    name: self.name,
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: Object.fromEntries(SKILLS.map((skill) => [skill, DECLARED])),
    concurrency: CAPACITY,
    retry: { attempts: ATTEMPTS_MAX, backoffMs: liveBackoffMs(setting) },
    step: (turn) => act(self, turn),
  });

const team: TeamDefinition = defineTeam({
  name: "latency",
  skills: SKILLS,
  agents: world.agents.map(agent),
});
export default team;
