/** `triad tasks tree`: prints a whole run, with its subagents and their calls. */
import type { TreeLine } from "@triad/protocol/internal";
import {
  costWords,
  duration,
  expandLinks,
  expandTries,
  linkRows,
  listLines,
  listMarks,
  type RunTree,
  whole,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { hint } from "../../terminal/hints.ts";
import { data, json, styled, windowColumns } from "../../terminal/output.ts";
import { cut, plain, widthOf } from "../../terminal/terminal-text.ts";

const HEAD = ["START", "TOOK", "TOKENS", "COST"];

export async function runTasksTree(
  id: string,
  flags: ClusterFlags & { readonly json?: boolean; readonly all?: boolean },
): Promise<number> {
  const client = await connectCluster(flags);
  const tree = await client.tree(id);
  if (flags.json === true) json(tree);
  else printTree(tree, flags.all === true);
  return EXIT.done;
}

function printTree({ task, rows, nowMs, isCut }: RunTree, showsAll: boolean): void {
  const branches = linkRows(expandLinks(expandTries(rows)));
  const lines: readonly TreeLine[] = showsAll
    ? branches.map((branch) => {
        const { key, row } = branch;
        return { key, row, isOpen: !row.hasMore, isFold: false, marks: listMarks(branch) };
      })
    : listLines(branches);
  const figures = lines.map(({ row: { startMs, endMs = nowMs, usage, link } }) => [
    link === undefined ? duration(startMs) : "",
    link === undefined ? duration(Math.max(0, endMs - startMs)) : "",
    usage === undefined ? "" : whole(usage.tokensIn + usage.tokensOut),
    usage === undefined ? "" : costWords(usage),
  ]);
  const widths = HEAD.map((title, i) =>
    figures.reduce((most, cells) => Math.max(most, cells[i]?.length ?? 0), title.length),
  );
  const align = (cells: readonly string[] = []): string =>
    cells.map((cell, i) => cell.padStart(widths[i] ?? 0)).join("  ");

  data(styled("bold", `${align(HEAD)}  RUN`));
  for (const [i, line] of lines.entries()) {
    const text = fitToWindow(`${align(figures[i])}  ${describeLine(line)}`);
    data(line.row.state === "failed" && !line.row.isRetried ? styled("red", text) : text);
  }
  if (lines.length < branches.length)
    data(`\nTo open the rows with +: ${hint(`tasks tree ${task} --all`)}`);
  else if (rows.some(({ hasMore }) => hasMore))
    data(`\nTo open a subagent with +: ${hint("tasks tree ID")}`);
  if (isCut) data("\nThe run is too large to show in full. The later rows are left out.");
}

function describeLine({ row, isOpen, marks }: TreeLine): string {
  const parts = [
    row.name,
    row.hasMore && row.task,
    ...marks.map(({ words }) => `[${words}]`),
    row.note && `(${row.note})`,
    row.text,
  ];
  return `${"│ ".repeat(row.depth)}${isOpen === false ? "+ " : ""}${plain(parts.filter(Boolean).join(" "))}`;
}

function fitToWindow(text: string): string {
  const columns = windowColumns();
  return widthOf(text) <= columns ? text : `${cut(text, columns - 1)}…`;
}
