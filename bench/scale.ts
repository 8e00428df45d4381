/**
 * bench scale [PART…] [options]
 *
 * Measures how many chats more workers and more cells carry, and what overload costs. The model is
 * simulated. It needs Linux. Without a PART, it runs the first three, in about 35 minutes.
 *
 *   curves                  answers a second by the number of throttled workers
 *   overload                answers a second of a throttled leader with 32 and with 200 users,
 *                           and what a whole core would carry
 *   cells                   answers a second of one cell and of four, with throttled leaders
 *   messages                the leader's time for a first and a 30th message, and the memory
 *
 *   --workers LIST          default: 1,2,4,8
 *   --share N               of a core, for each worker. Default: 0.05
 *   --coordinator-share N   the same for each coordinator, in the second curve. Default: 0.12
 *   --leader-share N        the same for each leader, in `overload` and `cells`. Default: 0.07
 *   --seconds N             for each point of a curve. Others take two to four times that. Default: 15
 *   --repeats N             runs of `curves` and `overload`, each on a new cluster. Default: 3
 *   --warm N                answers for each worker before it is measured. Default: 400
 *   --package DIR           a project with an installed release. `messages` compares several
 *   --json FILE             writes the results
 *   --svg FILE              draws the curves
 */
import { writeFileSync } from "node:fs";
import { messageOf } from "@triad/protocol";
import { freePorts } from "@triad/testkit";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { followOrder } from "./scale/chat-cluster.ts";
import { measureCurves } from "./scale/curves.ts";
import { measureCells, measureOverload } from "./scale/leaders.ts";
import { measureMessages } from "./scale/messages.ts";
import { readScaleOptions, type ScaleOptions } from "./scale/options.ts";
import {
  drawCurves,
  renderCeiling,
  renderCurves,
  renderLeaders,
  renderMessages,
} from "./scale/report.ts";
import { MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { describeMachine } from "./shared/machine.ts";
import { progressLine } from "./shared/progress-line.ts";

type Part = (options: ScaleOptions, modelUrl: string) => Promise<object>;

function checkLimit(isReached: boolean): void {
  if (isReached) return;
  console.error("At some points, no process has reached its share. Lower the shares.");
  process.exitCode = MISSED;
}

async function repeat<Run>({ repeats }: ScaleOptions, run: () => Promise<Run>): Promise<Run[]> {
  const runs: Run[] = [];
  for (let n = 1; n <= repeats; n++) {
    progressLine(`run ${n} of ${repeats}`);
    runs.push(await run());
  }
  return runs;
}

const PARTS: Readonly<Record<ScaleOptions["parts"][number], Part>> = {
  async curves(options, modelUrl) {
    const curves = await repeat(options, () => measureCurves(options, modelUrl));
    console.log(`\n${renderCurves(curves, options)}`);
    if (options.svg !== undefined) {
      writeFileSync(options.svg, drawCurves(curves, options));
    }
    checkLimit(curves.flat().every(({ limit }) => limit !== "none"));
    return { curves };
  },
  async overload(options, modelUrl) {
    const runs = await repeat(options, () => measureOverload(options, modelUrl));
    const overload = runs.map((run) => run.overload);
    const ceiling = runs.map((run) => run.ceiling);
    console.log(`\n${renderLeaders(overload)}\n\n${renderCeiling(ceiling)}`);
    checkLimit([...overload, ...ceiling].flat().every(({ isSaturated }) => isSaturated));
    return { overload, ceiling };
  },
  async cells(options, modelUrl) {
    const cells = await measureCells(options, modelUrl);
    console.log(`\n${renderLeaders([cells])}`);
    checkLimit(cells.every(({ isSaturated }) => isSaturated));
    return { cells };
  },
  async messages(options, modelUrl) {
    const costs = await measureMessages(options, modelUrl);
    console.log(`\n${renderMessages(costs)}`);
    return { costs };
  },
};

async function measure(options: ScaleOptions, modelUrl: string): Promise<object> {
  const results = {};
  for (const part of new Set(options.parts)) {
    Object.assign(results, await PARTS[part](options, modelUrl));
  }
  return results;
}

exitWithHelpIfAsked(import.meta.filename);
let options: ScaleOptions | undefined;
try {
  options = readScaleOptions();
  if (process.platform !== "linux") {
    throw new Error("this benchmark needs Linux, because it reads /proc");
  }
  cleanUpAtExit();
  const machine = describeMachine();
  using model = new SimulatedModel();
  model.script = followOrder;
  const modelUrl = await model.listen(await freePorts(1));
  const results = await Promise.race([measure(options, modelUrl), model.failed]);
  console.log(
    `${machine.cores} cores of ${machine.cpu}; load before the run: ${machine.loadAverage}`,
  );
  if (options.json !== undefined) {
    writeFileSync(
      options.json,
      `${JSON.stringify({ machine, options, ...results }, undefined, 1)}\n`,
    );
  }
} catch (error) {
  console.error(`bench scale: ${messageOf(error)}`);
  process.exit(options === undefined ? 2 : 1);
}
