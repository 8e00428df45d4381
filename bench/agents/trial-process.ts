/** The process of one trial. Its argument is a `TrialOrder`, and it prints `TrialLine`s. */

import { join } from "node:path";
import { DbosSystem } from "./dbos-system.ts";
import { measureActors } from "./measure-actors.ts";
import { measureAnswers } from "./measure-answers.ts";
import { measureChat, measureParallel, measureTask } from "./measure-calls.ts";
import { measureEffects } from "./measure-effects.ts";
import { measureIdle } from "./measure-idle.ts";
import { measureLong } from "./measure-long.ts";
import { measureMany } from "./measure-many.ts";
import { measureWaits } from "./measure-waits.ts";
import { LibrarySystem, RestateSystem } from "./peer-systems.ts";
import { SimulatedModel } from "./simulated-model.ts";
import { type Place, SYSTEM_PORTS, type System } from "./system.ts";
import { TriadSystem } from "./triad-system.ts";
import type { Figures, Part, Stage, SystemName, TrialLine, TrialOrder } from "./trial.ts";

function systemOf(name: SystemName, place: Place): System {
  if (name === "ai-sdk")
    return new LibrarySystem(place, join(import.meta.dirname, "peers", "ai-sdk.ts"));
  if (name === "langgraph")
    return new LibrarySystem(place, join(place.peers, "agents", "peers", "langgraph.mjs"));
  if (name === "dbos") return new DbosSystem(place);
  return name === "restate" ? new RestateSystem(place) : new TriadSystem(place, name);
}

function measure(part: Part, stage: Stage): Promise<Figures> {
  const { system } = stage;
  if (part === "chat") return measureChat(stage);
  if (part === "answers") return measureAnswers(stage);
  if (part === "task") return measureTask(stage, "coder");
  if (part === "parallel") return measureParallel(stage);
  if (part === "waits") return measureWaits(stage);
  if (part === "effects") return measureEffects(stage);
  if (part === "actors") return measureActors(stage);
  if (part === "many") return measureMany(stage);
  if (!(system instanceof TriadSystem)) throw new Error(`"${part}" measures only Triad`);
  if (part === "steps") return measureTask(stage, "coder-by-hand");
  return part === "long" ? measureLong({ ...stage, system }) : measureIdle({ ...stage, system });
}

const print = (line: TrialLine): void => void process.stdout.write(`${JSON.stringify(line)}\n`);

const { part, place, system: name, ...sizes } = JSON.parse(process.argv[2] ?? "") as TrialOrder;
process.env.BENCH_PART = part; // for team.ts
const model = new SimulatedModel();
const system = systemOf(name, {
  ...place,
  modelUrl: await model.listen(place.port + SYSTEM_PORTS),
});
// The input ends if the benchmark itself is killed.
process.stdin.resume().once("end", () => void system.kill().finally(() => process.exit(1)));
try {
  const stage = {
    system,
    model,
    ...sizes,
    folder: place.folder,
    say: (progress: string) => print({ progress }),
  };
  print({ figures: await Promise.race([measure(part, stage), model.failed]) });
} catch (error) {
  print({ failure: error instanceof Error ? error.message : String(error) });
}
await system.stop();
process.exit(0);
