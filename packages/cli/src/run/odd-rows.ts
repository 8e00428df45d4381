/**
 * Finds the rows of a batch's input that are no tasks, such as totals or units. A row that can only
 * be one of these is an error. A row that may also be a task runs, with a warning.
 */

const FENCE = /^(?:`{3,}|~{3,})[\w-]*$/;
const SUM =
  /^[*_]*(?:(?:grand |sub-? ?)?totals?|sum|average|(?:gesamt|zwischen)?summe|gesamt(?:ergebnis)?|totale|totaal|total général|suma|итого|合计|合計)[*_:\s\d.,]*$/iu;
/** What the clients of databases write below a table. */
const ROW_COUNT = /^\(?\d+ rows?(?: affected| selected| in set.*)?[.)]?$/i;
/** Such as `1.234,50`, `$12`, `12 EUR`, or a formula without a saved result. */
const AMOUNT = /^(?:[^\p{L}\d]*\d\P{L}*\p{L}{0,3}|=.+)$/u;
/** Such as `EUR`, `[ms]`, `%` or `-`. */
const UNIT = /^\D{1,12}$/;

const isTotalLabel = (cell: string): boolean => SUM.test(cell) || ROW_COUNT.test(cell);
const listFilled = (cells: readonly string[]): string[] => cells.filter((cell) => cell !== "");

/**
 * Returns the label of a row of totals, whose other cells are all amounts.
 * @param above the previous row. A word that it has too was filled down its column, and doesn't count
 */
export function findTotalLabel(
  cells: readonly string[],
  above: readonly string[],
): string | undefined {
  const own = cells.filter((cell, i) => cell !== above[i] || AMOUNT.test(cell));
  const [label = "", ...others] = listFilled(own);
  const hasOnlyAmounts = others.length > 0 && others.every((cell) => AMOUNT.test(cell));
  return isTotalLabel(label) && hasOnlyAmounts ? label : undefined;
}

/** Whether each filled cell is a short word that stands above an amount. */
export const areUnitsOf = (cells: readonly string[], nextRow: readonly string[]): boolean =>
  cells.every((cell, i) => cell === "" || (UNIT.test(cell) && AMOUNT.test(nextRow[i] ?? "")));

/**
 * Says what a row seems to be.
 * @param place such as "line 3"
 * @param header absent in a list
 */
export function describeOddRow(
  place: string,
  cells: readonly string[],
  header?: readonly string[],
): string | undefined {
  const [first = ""] = listFilled(cells);
  const describe = (what: string): string => `${place} looks like ${what}`;
  if (FENCE.test(first)) return describe("a Markdown fence");
  if (isTotalLabel(first)) return describe(`a total (${JSON.stringify(first)})`);
  if (header?.every((name, i) => name === cells[i])) return describe("another header");
  return undefined;
}
