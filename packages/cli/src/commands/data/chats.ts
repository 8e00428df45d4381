/** `triad chats export` and `triad chats remove`: the stored chats of all users. */
import { once } from "node:events";
import { plural, TriadError, toJsonLine } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parseDeletionAge } from "../../settings/values.ts";
import { confirm } from "../../terminal/confirm.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { throttleProgress } from "../../terminal/progress.ts";

const CURSOR = /^(?:0|\d+\.[0-9a-f]{64})$/;
const END_OF_TIME = new Date("9999-01-01");

interface ExportFlags extends ClusterFlags {
  readonly since?: string;
  readonly space?: string;
}

interface RemoveFlags extends ClusterFlags {
  readonly olderThan: string;
  readonly space?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

export async function runChatsExport(flags: ExportFlags): Promise<number> {
  if (flags.since !== undefined && !CURSOR.test(flags.since))
    throw new TriadError(
      "TRIAD_USAGE",
      "--since must be the cursor that an earlier export printed",
    );
  const client = await connectCluster(flags);
  const report = throttleProgress(note);
  let chats = 0;
  let truncatedLines = 0;
  for await (const line of client.chats.export({ since: flags.since, space: flags.space })) {
    process.stdout.write(toJsonLine(line));
    if (process.stdout.writableNeedDrain) await once(process.stdout, "drain");
    if (line.type === "chat") chats++;
    if ("isCut" in line && line.isCut) truncatedLines++;
    if (line.type !== "cursor") continue;
    const done = `exported ${plural(chats, "chat")}`;
    if (line.isLast) note(`${done}; for later changes, add --since ${line.cursor}`);
    else report(`${done} so far`);
  }
  if (truncatedLines > 0)
    note(
      `warning: the cluster has only the beginning of a text for ${plural(truncatedLines, "line")}; see \`isCut\``,
    );
  return EXIT.done;
}

export async function runChatsRemove(flags: RemoveFlags): Promise<number> {
  const age = parseDeletionAge(flags.olderThan);
  if (!age.ok) throw new TriadError("TRIAD_USAGE", `--older-than ${age.problem}`);
  const client = await connectCluster(flags);
  const usedBefore = new Date(Date.now() - age.value.ms);
  const filter = { usedBefore, space: flags.space };
  const matches = await client.chats.countOld(filter);
  const totals = await client.chats.countOld({ ...filter, usedBefore: END_OF_TIME });
  const countStaying = (removed: number): number =>
    Math.max(0, totals.chats + totals.open - removed);
  const unused = `not used for ${age.value.words}`;
  const open = matches.open === 0 ? "" : `; ${matches.open} more with open tasks will stay`;
  const summary = `found ${plural(matches.chats, "chat")} last used before ${usedBefore.toISOString()}, so ${unused}${open}; in all, ${plural(countStaying(matches.chats), "chat")} will stay`;
  if (flags.dryRun === true || matches.chats === 0) {
    if (flags.json === true) json({ ...matches, removed: 0, staying: countStaying(matches.chats) });
    else data(summary);
    return EXIT.done;
  }
  note(summary);
  if (flags.yes !== true && !(await confirm("Remove them permanently?")))
    throw new TriadError(
      "TRIAD_USAGE",
      "nothing was removed; answer yes in a terminal, or add --yes",
    );
  const report = throttleProgress(note);
  const { chats: removed } = await client.chats.removeOld({
    ...filter,
    onProgress: ({ chats }) => report(`removed ${chats} of ${matches.chats}`),
  });
  if (flags.json === true) json({ ...matches, removed, staying: countStaying(removed) });
  else data(`removed ${plural(removed, "chat")}`);
  note(
    `the removed chats were ${unused}; ${plural(countStaying(removed), "chat stays", "chats stay")}`,
  );
  return EXIT.done;
}
