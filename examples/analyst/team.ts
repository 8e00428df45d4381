/**
 * An analyst. It gets a spreadsheet, follows a skill, runs commands in its workspace, and attaches
 * a report.
 */
import { defineAgent, defineTeam } from "triad";
import { nextMove, simulatedModel } from "./simulated-model.ts";

export const analyst = defineAgent({
  name: "analyst",
  instructions:
    "You analyse the user's spreadsheets. Compute each figure with a command, and attach your report.",
  workspace: { commands: true, skills: "./skills" },
});

export default defineTeam({
  name: "analysts",
  model: process.env["ANALYST_MODEL"] ?? simulatedModel(nextMove),
  agents: [analyst],
});
