/** Defines the commands that say who may use the cluster, and show who did what. */
import { KEY_RIGHTS } from "@triad/protocol/words";
import type { Command } from "commander";

type Done = (code: number) => void;
type ClientFlags = (command: Command) => Command;

export function addAccessCommands(program: Command, client: ClientFlags, done: Done): void {
  const load = () => import("../commands/access.ts");
  const keys = program
    .command("keys")
    .description("create, list and revoke keys for people and programs that use the cluster");
  client(
    keys
      .command("create")
      .description("create a key, and print its secret once")
      .argument("<name>", "what the key is for"),
  )
    .requiredOption(
      "--can <rights>",
      `what it allows, separated by commas: ${KEY_RIGHTS.join(", ")} (includes all others)`,
    )
    .option("--space <name>", "the only tenant that it may use (default: everything)")
    .option(
      "--expires <time>",
      "how long it is valid, such as 12h or 90d (default: as long as your own key)",
    )
    .action(async (name: string, options) =>
      done(await (await load()).runKeysCreate(name, options)),
    );
  client(keys.command("list").description("list the keys, without their secrets")).action(
    async (options) => done(await (await load()).runKeysList(options)),
  );
  client(
    keys
      .command("revoke")
      .description("revoke keys, and the keys that were created with them")
      .argument("<names...>", "names as `keys list` shows them"),
  ).action(async (names: readonly string[], options) =>
    done(await (await load()).runKeysRevoke(names, options)),
  );
  const spaces = program
    .command("spaces")
    .description("list tenants (spaces), and limit their usage");
  client(spaces.command("list").description("list the tenants with their limits and usage")).action(
    async (options) => done(await (await load()).runSpacesList(options)),
  );
  client(
    spaces
      .command("limit")
      .description("change the given limits of a tenant; the value `none` removes one")
      .argument("<name>", "tenant"),
  )
    .option("--tasks <n>", "maximum number of unfinished tasks")
    .option("--active-tasks <n>", "maximum number of unfinished tasks that don't wait for a person")
    .option("--steps <n>", "maximum number of running steps; further ones wait")
    .option("--tasks-per-minute <n>", "maximum number of new tasks per minute")
    .option("--file-mib <n>", "maximum total size of its files, in MiB (default: 10240)")
    .option(
      "--usd-per-month <usd>",
      "maximum cost per calendar month, at the prices that agents declare",
    )
    .action(async (name: string, options) =>
      done(await (await load()).runSpacesLimit(name, options)),
    );
  client(
    spaces
      .command("webhook")
      .description("give a tenant its own address for webhooks, and print its new secret once"),
  )
    .argument("<name>", "tenant")
    .argument("[address]", "an http:// or https:// address")
    .option("--remove", "remove its address instead")
    .action(async (name: string, address: string | undefined, options) =>
      done(await (await load()).runSpacesWebhook(name, address, options)),
    );
  client(
    program
      .command("audit")
      .description("show the audit log, the newest entry first; it has no message texts"),
  )
    .option("--all", "all entries of the last year, not only the newest 200")
    .action(async (options) => done(await (await load()).runAudit(options)));
  addDataCommands(program, client, done);
}

function addDataCommands(program: Command, client: ClientFlags, done: Done): void {
  const whose = (command: Command): Command =>
    client(command)
      .option("--user <name>", "all data of this user's tasks")
      .option("--conversation <id>", "one conversation")
      .option(
        "--space <name>",
        "the tenant of the user or the conversation; default: that of your key, or none",
      )
      .option("--no-space", "the user who is in no tenant");
  const personal = program
    .command("data")
    .description("export or delete what the cluster has about a user or a conversation");
  whose(personal.command("export").description("print it as lines of JSON, with all texts")).action(
    async (options) =>
      done(await (await import("../commands/data/personal-data.ts")).runDataExport(options)),
  );
  whose(personal.command("delete").description("remove it now; tasks must have ended"))
    .option("--cancel", "first cancel the tasks that have not ended, and wait for their undo")
    .action(async (options) =>
      done(await (await import("../commands/data/personal-data.ts")).runDataDelete(options)),
    );
  addChatCommands(program, client, done);
  const files = program.command("files").description("read the files of tasks");
  client(
    files
      .command("get")
      .description("save a file of a task")
      .argument("<id>", "file id, as `tasks show` prints it"),
  )
    .requiredOption("--out <file>", "where to save it")
    .action(async (id: string, options) =>
      done(await (await import("../commands/tasks/files.ts")).runFilesGet(id, options)),
    );
}

function addChatCommands(program: Command, client: ClientFlags, done: Done): void {
  const chats = program
    .command("chats")
    .description("export the stored chats of all users, or remove old ones");
  const addCommand = (name: string, description: string): Command =>
    client(chats.command(name).description(description)).option(
      "--space <name>",
      "only the chats of this tenant",
    );
  addCommand("export", "print chats, messages, calls, costs and ratings as flat JSON Lines")
    .option(
      "--since <cursor>",
      "only chats that have changed since the export that gave this cursor",
    )
    .action(async (options) =>
      done(await (await import("../commands/data/chats.ts")).runChatsExport(options)),
    );
  addCommand(
    "remove",
    "count old chats, ask for confirmation, and remove them permanently; those with open tasks stay",
  )
    .requiredOption("--older-than <time>", "the time since their last use, such as 90d, 6mo or 1y")
    .option("--dry-run", "only count them")
    .option("--yes", "do not ask")
    .action(async (options) =>
      done(await (await import("../commands/data/chats.ts")).runChatsRemove(options)),
    );
}
