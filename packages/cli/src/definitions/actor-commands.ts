/** Defines the arguments and options of `triad actors`. */
import type { Command } from "commander";

export function addActorCommands(
  program: Command,
  client: (command: Command) => Command,
  done: (code: number) => void,
): void {
  const load = () => import("../commands/actors.ts");
  const actors = program
    .command("actors")
    .description("list, show and delete actors, and give them messages");
  client(actors.command("list", { isDefault: true }).description("list the actors"))
    .option("--name <name>", "only the actors with this name")
    .option("--space <name>", "only those of this tenant (default: all that your key may read)")
    .option("--limit <n>", "show at most this many (default: 20)")
    .action(async (options) => done(await (await load()).runActorsList(options)));

  const addCommand = (word: string, description: string): Command =>
    client(actors.command(word).description(description))
      .argument("<name>", "the name of the actor, or of an agent with instructions")
      .argument("<key>", "tells this actor from the others of its name")
      .option("--space <name>", "the actor's tenant (default: that of your key, or none)");
  addCommand("show", "show an actor's state, queue and timers").action(
    async (name: string, key: string, options) =>
      done(await (await load()).runActorsShow(name, key, options)),
  );
  addCommand("send", "give a message to a handler, and print its result")
    .argument("<handler>", "its name; `ask` for an agent with instructions")
    .argument("[input]", "JSON, or a plain text (default: {})")
    .option("--user <name>", "the user of the message")
    .option("--idempotency-key <text>", "repeating the command with this key has no further effect")
    .option("--no-wait", "print the id of the message's task, and do not wait for the result")
    .action(
      async (name: string, key: string, handler: string, input: string | undefined, options) =>
        done(await (await load()).runActorsSend({ name, key, handler }, input, options)),
    );
  addCommand("delete", "delete an actor with its state, timers and messages")
    .option("--cancel", "first cancel the messages that have not ended, and wait for their undo")
    .action(async (name: string, key: string, options) =>
      done(await (await load()).runActorsDelete(name, key, options)),
    );
}
