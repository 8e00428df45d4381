/**
 * Runs a command with just-bash, an interpreter of bash with its own tools. Each command has a
 * process of its own, which loads only the files that it reads.
 */
import { TriadError } from "@triad/protocol";
import { DOCUMENT_PACKAGES } from "@triad/protocol/internal";
import { installCommand, locatePackages } from "../subprocess/optional-packages.ts";
import { beside, JobQueue } from "../subprocess/subprocess.ts";
import type { Shell, ShellEnd } from "../workspace/shell.ts";

export const LIMITS = { timeMs: 60_000, memoryMib: 1_024 };
/** As after SIGKILL. */
const STOPPED = 137;
const queue = new JobQueue(4);

export const simulatedShell: Shell = async (job, read, signal) => {
  // `to-text` reads documents, and reports itself if their packages are missing.
  const packages = locatePackages(["just-bash", ...DOCUMENT_PACKAGES]);
  const install = installCommand(["just-bash"], packages);
  if (install !== undefined)
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      `\`commands: true\` needs an optional package: ${install}`,
    );
  const end = await queue.run<ShellEnd>({
    main: beside(import.meta.url, "shell-main"),
    job,
    limits: LIMITS,
    packages,
    read,
    signal,
  });
  return "result" in end
    ? end.result
    : { stdout: "", stderr: `the command ${end.stopped}`, exitCode: STOPPED };
};
