/** Defines the commands that show open questions, costs and errors, and the cluster's history. */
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
}
