/** Defines the commands that show open questions, costs and errors, scores and variants, and the cluster's history. */
import { type Command, Option } from "commander";

export function addReportCommands(program: Command, client: (command: Command) => Command, done: (code: number) => void): void {
  const load = () => import("./commands/reports.ts");
  client(program.command("questions").description("list the open questions to people, the most urgent first"))
    .option("--agent <name>", "only questions of this agent")
    .option("--limit <n>", "maximum number of rows (default: 20)")
    .action(async (options) => done(await (await load()).runQuestions(options)));
  client(program.command("usage").description("show costs and errors by agent, model or day"))
    .addOption(new Option("--per <what>", "what a row stands for (default: agent)").choices(["agent", "model", "day"]))
    .option("--days <n>", "how many days, today included, in UTC (default: 30)")
    .option("--agent <name>", "only this agent")
    .option("--model <name>", "only calls of this model")
    .option("--space <name>", "only this space")
    .action(async (options) => done(await (await load()).runUsage(options)));
  client(program.command("history").description("list the cluster's crashes, leaders and deployments, the newest first"))
    .option("--limit <n>", "maximum number of rows (default: 20)")
    .action(async (options) => done(await (await load()).runHistory(options)));
  addLearningCommands(program, client, done);
}

function addLearningCommands(program: Command, client: (command: Command) => Command, done: (code: number) => void): void {
  const load = () => import("./commands/variants.ts");
  client(program.command("scores").description("show the scores and ratings of each version, with intervals")).action(async (options) =>
    done(await (await load()).runScores(options)),
  );
  const variants = program.command("variants").description("show how the variants of prompts and models do, and stop or start them");
  client(variants.command("list", { isDefault: true }).description("show each variant's share, score, cost and time"))
    .option("--agent <name>", "only this agent")
    .action(async (options) => done(await (await load()).runVariants(options)));
  for (const [verb, about] of [
    ["stop", "give a variant no more conversations"],
    ["start", "start a stopped variant anew, without its earlier scores"],
  ] as const) {
    client(variants.command(verb).description(about).argument("<variant>", "its name"))
      .option("--agent <name>", "only for this agent (default: all that have it)")
      .action(async (name: string, options) => done(await (await load()).runSetVariant(name, verb === "start", options)));
  }
}
