/**
 * Finds the rows of a batch's input that are probably not tasks, such as a total or a repeated
 * header, so that `triad run` can warn of them. Such rows still run.
 */

interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

const FENCE = /^(?:`{3,}|~{3,})[\w-]*$/;
const SUM =
  /^[*_]*(?:(?:grand |sub-? ?)?totals?|sum|average|(?:gesamt|zwischen)?summe|gesamt(?:ergebnis)?|totale|totaal|total général|suma|итого|合计|合計)[*_:\s\d.,]*$/iu;
/** What the clients of databases write below a table. */
const ROW_COUNT = /^\(?\d+ rows?(?: affected| selected| in set.*)?[.)]?$/i;

/** Says what the row seems to be. @param header absent in a list */
export function describeOddRow(
  { line, cells }: Row,
  header?: readonly string[],
): string | undefined {
  const first = cells.find((cell) => cell !== "") ?? "";
  const describe = (what: string): string => `line ${line} looks like ${what}`;
  if (FENCE.test(first)) return describe("a Markdown fence");
  if (SUM.test(first) || ROW_COUNT.test(first))
    return describe(`a total (${JSON.stringify(first)})`);
  if (header?.every((name, i) => name === cells[i])) return describe("another header");
  return undefined;
}
