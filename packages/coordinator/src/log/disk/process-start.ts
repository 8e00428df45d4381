/**
 * When a process has started, on a system without /proc, such as macOS. With its pid, that
 * identifies it. `ps` prints the time in the caller's zone and language, so only UTC can be compared.
 */
import { spawnSync } from "node:child_process";

const HOUR_MS = 3_600_000;
/** Each zone's offset is a multiple of this, from -12 to +14 hours. */
const ZONE_STEP_MS = HOUR_MS / 4;

export interface ProcessStart {
  /** In the zone of whoever wrote it. Releases up to 0.8.0 write and compare only this. */
  readonly start: string;
  readonly utcStart?: string | undefined;
}

/** Undefined if there is no such process. A zombie counts as ended. */
function readStartFromPs(pid: number, env: NodeJS.ProcessEnv): string | undefined {
  const { stdout } = spawnSync("ps", ["-o", "stat=", "-o", "lstart=", "-p", String(pid)], {
    encoding: "utf8",
    env,
  });
  const line = stdout?.trim() ?? "";
  return line === "" || line.startsWith("Z") ? undefined : line.replace(/^\S+\s+/, "");
}

const readUtcStart = (pid: number): string | undefined =>
  readStartFromPs(pid, { ...process.env, TZ: "UTC", LC_ALL: "C" });

export function readProcessStart(pid: number): ProcessStart | undefined {
  const start = readStartFromPs(pid, process.env);
  return start === undefined ? undefined : { start, utcStart: readUtcStart(pid) };
}

/** Whether the process with this pid is still the recorded one. */
export function hasSameStart(pid: number, recorded: ProcessStart): boolean {
  const utcStart = readUtcStart(pid);
  if (utcStart === undefined) {
    return false;
  }
  if (recorded.utcStart !== undefined) {
    return recorded.utcStart === utcStart;
  }

  const startMs = Date.parse(`${utcStart} UTC`);
  // An old record may be in any zone and language, so only its numbers are compared.
  const numbers = recorded.start.match(/\d+(?::\d+)*/g)?.map((one) => one.replace(/^0/, "")) ?? [];
  for (let offsetMs = -12 * HOUR_MS; offsetMs <= 14 * HOUR_MS; offsetMs += ZONE_STEP_MS) {
    const [year, , day, time] = new Date(startMs + offsetMs).toISOString().split(/[-T.]0?/);
    if ([year, day, time].every((part = "") => numbers.includes(part))) {
      return true;
    }
  }
  return readStartFromPs(pid, process.env) === recorded.start;
}
