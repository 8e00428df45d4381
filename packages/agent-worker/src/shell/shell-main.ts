/** The entry point of the subprocess that runs one shell command. */

import { serveJob } from "../subprocess/serve-job.ts";
import type { ShellRequest } from "../workspace/shell.ts";

// The job says where just-bash is installed, so it is loaded only then.
serveJob(async (order: ShellRequest, { read }) =>
  (await import("./run-command.ts")).runCommand(order, read),
);
