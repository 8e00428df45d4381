/** Who did what: one record for each command that a person or a program sent on purpose, without any text. New tasks are not among them. */
import { type Command, type CommandResult, limits, spaceOf } from "@triad/protocol";
import type { DeedRecord, DeedsRecord } from "./access-records.ts";
import type { Application } from "./application.ts";
import { keys } from "./keys.ts";

/** Teams come from workers, whose password for NATS counts as the owner's. */
export const OWNER = "owner";
export const UNCHECKED = "unchecked";

export function noteDeed(app: Application, command: Command, { outcome }: CommandResult): void {
  const who = "who" in command ? command.who : command.type === "RegisterTeam" ? OWNER : undefined;
  if (who === undefined || outcome !== "ok" || app.rehearsal) return;
  const { last = 0, first = 1 } = (app.tx.get(keys.deeds) ?? {}) as Partial<DeedsRecord>;
  const deed: DeedRecord = { n: last + 1, at: app.at, who, did: command.type, on: targetOf(command) };
  for (const key of keysOf(deed)) app.tx.put(key, deed);
  // Removing two for each new one lets the list shrink after a busy time.
  app.tx.put(keys.deeds, { last: deed.n, first: removeIfOld(app, removeIfOld(app, first)) });
}

/** A deed is in the cluster's list, and in that of its space. */
function keysOf({ n, on }: DeedRecord): readonly string[] {
  return [...new Set(["", spaceOf(on)])].map((space) => keys.deed(space, n));
}

/** Only age removes a deed. With a limit on their number, anybody could push out what they or others did. Returns the number of the oldest one left. */
function removeIfOld(app: Application, n: number): number {
  const deed = app.tx.get(keys.deed("", n)) as DeedRecord;
  if (deed.at + limits.DEEDS_KEPT_MS > app.at) return n;
  for (const key of keysOf(deed)) app.tx.remove(key);
  return n + 1;
}

const TARGETS = ["task", "conversation", "schedule", "key", "space", "worker", "version", "digest"] as const;

function targetOf(command: Command): string {
  const fields: Readonly<Record<string, unknown>> = { ...command };
  for (const name of TARGETS) if (typeof fields[name] === "string") return fields[name];
  return "";
}
