/** The entry point of the subprocess that runs one shell command. */

import { serveJob } from "../subprocess/serve-job.ts";
import type { ShellOrder } from "../workspace/shell.ts";

// The job says where just-bash is installed, so it is loaded only then.
serveJob(async (order: ShellOrder, { read }) =>
  (await import("./run-command.ts")).runCommand(order, read),
);
