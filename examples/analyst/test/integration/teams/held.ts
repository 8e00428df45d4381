/** The analyst, whose second round leaves a random mark and then waits for the test. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { defineTeam, defineTool } from "triad";
import { z } from "zod";
import { nextMove, simulatedModel } from "../../../simulated-model.ts";
import { analyst } from "../../../team.ts";

const folder = process.env["TESTS_FOLDER"] ?? "";

const hold = defineTool({
  description: "Waits.",
  inputSchema: z.object({}),
  async execute(_input, { abortSignal: signal }) {
    writeFileSync(join(folder, "pid"), String(process.pid));
    while (!existsSync(join(folder, "open"))) await pause(20, undefined, { signal });
  },
});

const model = simulatedModel((files, rounds) => {
  const move = nextMove(files, rounds);
  if (typeof move === "string") return move;
  const more = [
    [],
    [
      { tool: "bash", input: { command: "echo $RANDOM$RANDOM$RANDOM >> marks; cat marks" } },
      { tool: "hold", input: {} },
    ],
    [{ tool: "attach", input: { name: "marks" } }],
  ];
  return [...move, ...(more[rounds.length] ?? [])];
});

export default defineTeam({
  name: "analysts",
  model,
  agents: [
    { ...analyst, tools: { hold }, workspace: { ...analyst.workspace, skills: "../../../skills" } },
  ],
});
