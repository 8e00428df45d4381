/**
 * Defines the commands that show tasks and conversations, and those with which a person changes a
 * task.
 */
import { LABELS, WHEN_BUSY } from "@triad/protocol/words";
import { type Command, Option } from "commander";
import { collect } from "../settings/values.ts";

type Done = (code: number) => void;
/** Adds the options with which a command finds its cluster. */
type ClientFlags = (command: Command) => Command;

/** A flag for each label, to note it on a new task, or to find tasks by it. */
export function withLabels(command: Command, use: "note" | "find"): Command {
  for (const [name, about] of Object.entries<string>(LABELS)) {
    const noted = `${about.charAt(0).toLowerCase()}${about.slice(1, -1)}`;
    command.option(
      `--${name} <text>`,
      use === "note" ? `${noted}; stored with the task` : `only tasks with this ${name}: ${noted}`,
    );
  }
  return command;
}

function withFilters(command: Command): Command {
  return withLabels(command, "find")
    .option(
      "--status <status>",
      "only tasks with this status: queued, running, waiting, completed, failed, cancelled, expired; may be repeated",
      collect,
    )
    .option("--agent <name>", "only tasks that began or ended with this agent")
    .option(
      "--find <text>",
      "only tasks that contain this text in an id, the input, the answer, a fact or the error",
    )
    .option(
      "--since <time>",
      "only tasks that were opened within this time, such as 30m, 12h or 2d",
    );
}

export function addTaskCommands(program: Command, client: ClientFlags, done: Done): void {
  const tasks = program
    .command("tasks")
    .description("list and show tasks, answer their questions, cancel and retry them");
  withFilters(
    client(
      tasks
        .command("list")
        .description("list open tasks, then the latest ended ones, with their open questions"),
    ),
  )
    .option(
      "--failed-call <what>",
      "only tasks with a failed call: any, tool, model, tool:NAME or model:NAME",
    )
    .option("--refused", "only tasks in which a guardrail refused the message or the answer")
    .option(
      "--score <name>",
      "only tasks with this score (default with --below or --above: quality, the latest rating)",
    )
    .option("--below <value>", "only tasks whose score is below this, from 0 to 1")
    .option("--above <value>", "only tasks whose score is above this")
    .option("--variant <name>", "only tasks in which an agent had this variant")
    .option("--limit <n>", "maximum number of rows (default: 20)")
    .action(async (options) =>
      done(await (await import("../commands/tasks/list.ts")).runTasksList(options)),
    );
  client(
    tasks
      .command("show")
      .description("show a task: what its steps did, and what it waits for")
      .argument("<id>", "task id"),
  ).action(async (id: string, options) =>
    done(await (await import("../commands/tasks/show.ts")).runTasksShow(id, options)),
  );
  client(
    tasks
      .command("tree")
      .description("show a whole run: its agents, subagents and calls")
      .argument("<id>", "task id"),
  )
    .option("--all", "do not fold long lists of calls")
    .action(async (id: string, options) =>
      done(await (await import("../commands/tasks/tree.ts")).runTasksTree(id, options)),
    );
  addChanges(tasks, client, done);
  const conversations = program.command("conversations").description("list and show conversations");
  withLabels(
    client(
      conversations
        .command("list")
        .description("list conversations: those with open tasks first, then by their latest task"),
    ),
    "find",
  )
    .option("--agent <name>", "only with tasks that began or ended with this agent")
    .option(
      "--find <text>",
      "only with this text in an id, an input, an answer, a fact or an error",
    )
    .option(
      "--since <time>",
      "only with tasks that were opened within this time, such as 30m, 12h or 2d",
    )
    .option("--limit <n>", "maximum number of rows (default: 20)")
    .action(async (options) =>
      done(await (await import("../commands/tasks/list.ts")).runConversationsList(options)),
    );
  client(
    conversations
      .command("show")
      .description("show a conversation's transcript and facts")
      .argument("<id>", "conversation id"),
  )
    .option("--last <n>", "show only this many events, the latest ones")
    .option("--verify", "check the hash chain; exit with code 1 if it is broken")
    .action(async (id: string, options) =>
      done(
        await (await import("../commands/data/conversations-show.ts")).runConversationsShow(
          id,
          options,
        ),
      ),
    );
}

export function addScheduleCommands(program: Command, client: ClientFlags, done: Done): void {
  const schedule = program
    .command("schedule")
    .description("open a task repeatedly, at the times of a cron pattern");
  const add = client(
    schedule
      .command("add")
      .description("open a task at every time that matches the pattern")
      .argument(
        "<cron>",
        'minute, hour, day of the month, month, day of the week, such as "0 8 * * 1-5"',
      )
      .argument("<text>", "the input of each task"),
  );
  withLabels(add, "note")
    .option("--zone <name>", "time zone of the pattern, such as Europe/Berlin (default: UTC)")
    .option(
      "--id <id>",
      "the schedule's name, which its task ids contain (default: a generated one)",
    )
    .option(
      "--conversation <id>",
      "open all its tasks in this conversation (default: a new one for each task)",
    )
    .option("--require <skill=weight>", "a skill that the agent needs; may be repeated", collect)
    .option("--to <agent>", "the agent of the first step (default: the router chooses)")
    .addOption(
      new Option(
        "--when-busy <how>",
        "what to do if the conversation has an unfinished task (default: queue)",
      ).choices(WHEN_BUSY),
    )
    .option("--replace", "replace the schedule with this id")
    .action(async (cron: string, text: string, options) =>
      done(
        await (await import("../commands/tasks/schedule.ts")).runScheduleAdd(cron, text, options),
      ),
    );
  client(
    schedule
      .command("list")
      .description("list the schedules with their next time and the times they missed"),
  ).action(async (options) =>
    done(await (await import("../commands/tasks/schedule.ts")).runScheduleList(options)),
  );
  client(
    schedule
      .command("remove")
      .description("remove a schedule; tasks that it opened continue")
      .argument("<id>", "schedule id"),
  ).action(async (id: string, options) =>
    done(await (await import("../commands/tasks/schedule.ts")).runScheduleRemove(id, options)),
  );
}

function addChanges(tasks: Command, client: ClientFlags, done: Done): void {
  client(
    tasks
      .command("answer")
      .description("answer the question that a task waits for; its step then continues")
      .argument("<id>", "task id")
      .argument(
        "<answer>",
        "the answer; converted to the type that the question asks for, such as a number",
      ),
  )
    .option("--by <name>", "who answers; stored with the answer (default: your user name)")
    .option("--reason <text>", "the reason for denying a tool's approval; the model reads it")
    .option(
      "--effect <n>",
      "the number of the question, if the task waits for several; `tasks show` lists them",
    )
    .option(
      "--question <id>",
      "the `questionId` that `tasks show` prints; a script needs it if the answer fits another question that the task has asked",
    )
    .option("--member <m>", "the number of the ensemble's member, if several ask")
    .action(async (id: string, answer: string, options) =>
      done(await (await import("../commands/tasks/change.ts")).runTasksAnswer(id, answer, options)),
    );
  for (const [change, description] of [
    ["cancel", "cancel tasks that have not ended"],
    [
      "retry",
      "continue failed tasks from the step that failed; its completed effects are not repeated",
    ],
  ] as const) {
    const command = client(
      tasks.command(change).description(description).argument("[ids...]", "task ids"),
    );
    withFilters(
      command.option(
        "--all",
        "instead of ids: all tasks that match the filters, which `tasks list` has too",
      ),
    ).action(async (ids: readonly string[], options) =>
      done(
        await (await import("../commands/tasks/change.ts")).runTasksChange(change, ids, options),
      ),
    );
  }
  client(
    tasks
      .command("free-key")
      .description("give the next retry of a failed tool call a new idempotency key")
      .argument("<id>", "task id")
      .argument("[key]", "the key to free; without it, the held keys are listed with a warning"),
  ).action(async (id: string, key: string | undefined, options) =>
    done(await (await import("../commands/tasks/free-key.ts")).runTasksFreeKey(id, key, options)),
  );
  client(
    tasks
      .command("resolve")
      .description("decide about calls whose outcome is unknown, or run failed undos again")
      .argument("[id]", "task id; with --all, only this task and its subagents")
      .argument("[n]", "number of the effect, as `tasks show` lists it"),
  )
    .option("--done <value>", "the call happened and returned this value: JSON, or else text")
    .option(
      "--repeat",
      "make the call again, with a new idempotency key; or run the failed undo again, with its key",
    )
    .option("--failed", "the call failed; the code gets its error")
    .option(
      "--all",
      "list all calls whose outcome is unknown, ask for confirmation, and answer them",
    )
    .option("--undos", "with --all: the failed undos instead")
    .option("--agent <name>", "with --all: only those of this agent")
    .option("--match <text>", "with --all: only those with this text in the call's name or error")
    .option("--yes", "with --all: don't ask for confirmation")
    .option(
      "--question <id>",
      "the `questionId` that `tasks show` prints; a script needs it if the answer fits another question that the task has asked",
    )
    .option("--member <m>", "the number of the ensemble's member, if several wait")
    .option("--by <name>", "who decides; stored with the decision")
    .action(async (id: string | undefined, n: string | undefined, options) =>
      done(await (await import("../commands/tasks/resolve.ts")).runTasksResolve(id, n, options)),
    );
}
