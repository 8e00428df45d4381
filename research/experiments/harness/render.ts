/** Formats a finished experiment as text for a terminal and as a page. */
import type { Check, Table } from "./experiment.ts";
import type { Result } from "./result.ts";

export function renderForTerminal(result: Result): string {
  const { summary } = result;
  const parts = [
    `experiment ${result.experiment} · ${result.title}`,
    ...summary.tables.map((table) => `${table.title}\n${aligned([table.columns, ...table.rows])}`),
    aligned([["check", "expected", "measured", ""], ...summary.checks.map(cellsOf)]),
    `${withWhat(result).join("\n")}`,
    summary.sentence,
  ];
  return `${parts.join("\n\n")}\n`;
}

/** The page beside the result. */
export function renderPage(result: Result): string {
  const { summary } = result;
  const parts = [
    `# ${result.experiment}: ${result.title}`,
    `**Question**: ${result.asks}`,
    markdown([
      ["", ""],
      ["the paper says", result.paperSays],
      ["we measured", summary.sentence],
      ["the run", withWhat(result).join("<br>")],
      ["limits", summary.caveats.join("<br>")],
      ["H0 and negative control", `${result.nullHypothesis}<br>${result.negativeControl}`],
    ]),
    `![${result.title}](${result.experiment}.svg)`,
    `*${summary.picture.caption}*`,
    ...summary.tables.flatMap((table) => [`**${table.title}**`, tableOf(table)]),
    "**Checks**",
    markdown([["check", "expected", "measured", ""], ...summary.checks.map(cellsOf)]),
  ];
  return `${parts.join("\n\n")}\n`;
}

function withWhat(result: Result): readonly string[] {
  return [
    `\`${result.command}\`: ${result.rows} rows of ${result.cells} cells, ${result.seeds === 1 ? "one seed, so there is no interval" : `${result.seeds} seeds`}; ${result.kinds.join("; ")}`,
    `${result.machines.join("; ")}; revision ${result.revisions.join(", ")}`,
    `raw rows: ${result.raw}, configuration ${result.configurationHash.slice(0, 10)}, data ${result.dataHash?.slice(0, 10) ?? "none"}`,
  ];
}

function cellsOf({ what, expected, measured, holds }: Check): readonly string[] {
  return [what, expected, measured, holds ? "holds" : "DOES NOT HOLD"];
}

function tableOf({ columns, rows }: Table): string {
  return markdown([columns, ...rows]);
}

function markdown([head = [], ...rows]: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

function aligned(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  return rows
    .map((row) =>
      `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")}`.trimEnd(),
    )
    .join("\n");
}
