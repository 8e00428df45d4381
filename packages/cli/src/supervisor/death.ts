/** Derives the cause of a process's end from its exit code or signal. Pure. */
import { EXIT_FINAL } from "../terminal/exit-code.ts";
import type { Death } from "./child-spec.ts";

/** Signals that the kernel or native code raises. Nobody sends these for a clean stop. */
const FAULTS: ReadonlySet<string> = new Set([
  "SIGSEGV",
  "SIGBUS",
  "SIGABRT",
  "SIGILL",
  "SIGFPE",
  "SIGTRAP",
  "SIGSYS",
]);

export function deathOf(code: number | null, signal: NodeJS.Signals | null): Death {
  if (signal !== null)
    return FAULTS.has(signal)
      ? { how: `${signal}: a fault in native code`, kind: "fault" }
      : { how: signal, kind: "mendable" };
  return { how: `exit ${code}`, kind: code === EXIT_FINAL ? "final" : "mendable" };
}
