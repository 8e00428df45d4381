/** Defines the command-line syntax of `backup` and `restore`. */
import type { Command } from "commander";

export function addBackupCommands(program: Command, done: (code: number) => void): void {
  program
    .command("backup")
    .description("write everything that the cluster has accepted into one file")
    .argument("<file>", "the file to write; an existing one is replaced")
    .option("--url <url>", "address of a coordinator, such as http://127.0.0.1:7070")
    .option(
      "--data-dir <dir>",
      "data directory of a cluster that `triad up` started (default: .triad)",
    )
    .option(
      "--from <dir>",
      "back up a stopped cluster: the folder of one coordinator, or the whole data directory",
    )
    .option(
      "--files <dir>",
      "copy the uploaded files into this folder instead of the backup; those that it has already are skipped",
    )
    .option("--no-files", "leave out the uploaded files, because you save their store yourself")
    .option(
      "--context-key <file>",
      "the file that keeps the key for the `runtimeContext` of open tasks; it is written if it is missing",
    )
    .option(
      "--verify",
      "write nothing, but check an existing backup and its files; needs no cluster",
    )
    .option("--json", "print JSON")
    .action(async (file: string, options) => {
      if (options.verify === true) {
        done(await (await import("./backup-verify.ts")).runVerify(file, options));
      } else {
        done(await (await import("./backup.ts")).runBackup(file, options));
      }
    });
  program
    .command("restore")
    .description("create a new cluster from a backup; `triad up` starts it")
    .argument("<file>", "the backup file")
    .option("--data-dir <dir>", "an empty data directory for the cluster (default: .triad)")
    .option("--coordinators <n>", "number of coordinators (default: as many as before)")
    .option("--files <dir>", "the folder of `triad backup --files`, or a copy of the old store")
    .option(
      "--context-key <file>",
      "the file of `triad backup --context-key`, or the old cluster's context.key",
    )
    .option("--json", "print JSON")
    .action(async (file: string, options) =>
      done(await (await import("./restore.ts")).runRestore(file, options)),
    );
}
