/**
 * bench scale [curves | messages] [options]
 *
 * Measures how far more workers carry more chats. The model is simulated. It needs Linux.
 *
 *   curves                  answers a second by the number of throttled workers (default)
 *   messages                the leader's time for a first and a 30th message, and the memory
 *
 *   --workers LIST          default: 1,2,4,8
 *   --share N               of a core, for each worker. Default: 0.05
 *   --coordinator-share N   the same for each coordinator, in the second curve. Default: 0.12
 *   --seconds N             for each point. Default: 15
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
import { measureMessages } from "./scale/messages.ts";
import { readScaleOptions, type ScaleOptions } from "./scale/options.ts";
import { drawCurves, renderCurves, renderMessages } from "./scale/report.ts";
import { MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { describeMachine } from "./shared/machine.ts";

async function measure(options: ScaleOptions, modelUrl: string): Promise<object> {
  if (options.part === "messages") {
    const costs = await measureMessages(options, modelUrl);
    console.log(`\n${renderMessages(costs)}`);
    return { costs };
  }

  const points = await measureCurves(options, modelUrl);
  console.log(`\n${renderCurves(points, options)}`);
  if (options.svg !== undefined) {
    writeFileSync(options.svg, drawCurves(points, options));
  }
  if (points.some(({ limit }) => limit === "none")) {
    console.error("At some points, no process has reached its share. Lower the shares.");
    process.exitCode = MISSED;
  }
  return { points };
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
