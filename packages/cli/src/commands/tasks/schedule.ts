/** `triad schedule add`, `list` and `remove`: manage tasks that run repeatedly. */
import type { ScheduleView } from "@triad/client";
import {
  isToken,
  type Labels,
  labelsOf,
  limits,
  TriadError,
  type WhenBusy,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, shown, table } from "../../terminal/output.ts";
import { requirementsOf } from "./requirements.ts";

type Flags = ClusterFlags & { readonly json?: boolean };

export interface AddFlags extends Flags, Labels {
  readonly zone?: string;
  readonly id?: string;
  readonly conversation?: string;
  readonly require?: readonly string[];
  readonly to?: string;
  readonly whenBusy?: WhenBusy;
  readonly replace?: boolean;
}

export async function runScheduleAdd(cron: string, text: string, flags: AddFlags): Promise<number> {
  const { zone, id, conversation, to, whenBusy, replace } = flags;
  if (text === "") throw new TriadError("TRIAD_USAGE", "the input is empty");
  if (id !== undefined && !(isToken(id) && id.length <= limits.SCHEDULE_ID_LENGTH_MAX)) {
    const message = `--id must consist of at most ${limits.SCHEDULE_ID_LENGTH_MAX} letters, digits, - and _, not "${id}"`;
    throw new TriadError("TRIAD_USAGE", message);
  }
  if (replace === true && id === undefined)
    throw new TriadError("TRIAD_USAGE", "--replace needs --id, the schedule to replace");
  if (whenBusy !== undefined && conversation === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--when-busy needs --conversation: without it, each task has its own",
    );
  const task = {
    input: text,
    ...requirementsOf(flags.require),
    ...(conversation === undefined ? {} : { conversation }),
    ...(to === undefined ? {} : { to }),
    ...(whenBusy === undefined ? {} : { whenBusy }),
    ...labelsOf(flags),
  };
  const client = await connectCluster(flags);
  const added = await client.addSchedule({
    cron,
    task,
    ...(zone === undefined ? {} : { zone }),
    ...(id === undefined ? {} : { id }),
    ...(replace === undefined ? {} : { replace }),
  });
  if (flags.json === true) json(added);
  else data(`${added.id} begins at ${timeOf(added.nextAt, added.zone)}`);
  return EXIT.done;
}

export async function runScheduleList(flags: Flags): Promise<number> {
  const schedules = await (await connectCluster(flags)).schedules();
  if (flags.json === true) json({ schedules });
  else if (schedules.length === 0) data("there are no schedules");
  else {
    data(
      table(
        ["SCHEDULE", "WHEN", "ZONE", "NEXT", "LAST TASK", "MISSED", "ASKED"],
        schedules.map(cellsOf),
        FIT,
      ),
    );
    for (const { id, zone, lastMissed } of schedules)
      if (lastMissed !== undefined)
        data(`\n${id} missed ${timeOf(lastMissed.at, zone)}: ${lastMissed.error.message}`);
    for (const failure of listScheduleFailures(schedules)) data(`\n${failure}`);
  }
  return EXIT.done;
}

/**
 * Describes the schedules whose last task has failed. Only a worker has an agent's input schema, so
 * an invalid input is not rejected when the schedule is added, and first shows up here.
 */
export function listScheduleFailures(schedules: readonly ScheduleView[]): readonly string[] {
  return schedules.flatMap(({ id, last, lastError }) =>
    lastError === undefined
      ? []
      : shown(
          `schedule ${id} fails: its last task ${last?.task} has failed with ${lastError.code}: ${lastError.message}`,
        ),
  );
}

const FIT = { texts: ["ASKED"], optional: ["ZONE", "LAST TASK"] };

const cellsOf = ({
  id,
  cron,
  zone,
  nextAt,
  last,
  missed,
  input,
}: ScheduleView): readonly (string | number)[] => [
  ...[id, cron, zone, timeOf(nextAt, zone), last?.task ?? ""],
  ...[missed, input],
];

/** In the schedule's own time zone, like its pattern: 2030-12-24 08:00. */
function timeOf(at: string | undefined, zone: string): string {
  if (at === undefined) return "never";
  return new Date(at).toLocaleString("sv-SE", {
    timeZone: zone,
    dateStyle: "short",
    timeStyle: "short",
  });
}

export async function runScheduleRemove(id: string, flags: Flags): Promise<number> {
  await (await connectCluster(flags)).removeSchedule(id);
  if (flags.json === true) json({ id });
  else data(`${id} is removed`);
  return EXIT.done;
}
