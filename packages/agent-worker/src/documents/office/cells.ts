/**
 * Formats the cells and rows of spreadsheets as text. The `CellForm` "shown" gives a value as the
 * sheet displays it, and "plain" gives it without units or markup, for programs. Pure.
 */
import { stringify } from "csv-stringify/sync";
import { format, getFormatDateInfo, getFormatInfo, isValidFormat } from "numfmt";
import { markMissing, markRun } from "../marks.ts";
import type { CellForm } from "../section.ts";

export const HIDDEN_ROW = "[hidden row]";
/**
 * Excel stores a date as a number of days since 1900, but some workbooks count from 1904. This is
 * the difference.
 */
const DAYS_TO_1904 = 1_462;

/** A line of CSV, without the empty cells at its end. */
export function writeRow(cells: readonly (string | undefined)[]): string {
  return stringify([cells.slice(0, cells.findLastIndex(Boolean) + 1)]);
}

/** Returns a column's letters: 1 is `A`, and 27 is `AA`. */
export function nameColumn(column: number): string {
  if (!(column > 0)) return "";
  return nameColumn(Math.floor((column - 1) / 26)) + String.fromCharCode(65 + ((column - 1) % 26));
}

export function markHiddenColumns(first: number, last: number): string {
  return first === last
    ? `[hidden column ${nameColumn(first)}]`
    : `[hidden columns ${nameColumn(first)} to ${nameColumn(last)}]`;
}

/** What a sheet shows beside the values of its cells. */
interface SheetLayout {
  /** Ranges such as `C10:C12`. */
  readonly merged: readonly string[];
  /** The ranges with conditional formats. These are not evaluated, so the model gets a warning. */
  readonly conditional: readonly string[];
  /** The texts of its headers and footers. */
  readonly margins: readonly string[];
}

const LISTED_RANGES_MAX = 30;

const formatRanges = (ranges: readonly string[]): string =>
  ranges.slice(0, LISTED_RANGES_MAX).join(", ") +
  (ranges.length > LISTED_RANGES_MAX ? ", and more" : "");

export function describeLayout({ merged, conditional, margins }: SheetLayout): string[] {
  const headerAndFooter = margins.join(" ").replace(/\s+/g, " ").trim();
  const warning = `${formatRanges(conditional)} may show another unit or colour, or be struck`;
  return [
    merged.length > 0 && `[merged cells: ${formatRanges(merged)}]`,
    headerAndFooter && `[header and footer: ${headerAndFooter}]`,
    conditional.length > 0 && markMissing("conditional formats", warning),
  ].flatMap((note) => note || []);
}

/** Excel shows 15 digits. Further ones are the noise of binary fractions. */
const formatPlainNumber = (value: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(15)));

/** Adds the exact value if the cell rounds or scales it, or shows its sign only by a colour. */
export function addExactValue(displayText: string, value: number): string {
  const exact = formatPlainNumber(value);
  if (displayText === "") return markRun(exact, { isHidden: true });
  const digits = exact.replace(/\D/g, "").replace(/^0+/, "");
  const isExact =
    displayText.replace(/\D/g, "").includes(digits) && (value >= 0 || /[-−(]/.test(displayText));
  return isExact ? displayText : `${displayText} (${exact})`;
}

export type WriteNumber = (value: number) => string;

/** @param pattern a number format of Excel */
export function compileFormat(
  pattern: string,
  form: CellForm,
  countsFrom1904 = false,
): WriteNumber {
  // `General`, `@` (text) and an empty pattern don't format a number.
  if (/^(?:general|@|)$/i.test(pattern)) return formatPlainNumber;
  if (!isValidFormat(pattern))
    return form === "plain"
      ? formatPlainNumber
      : (value) => `${formatPlainNumber(value)} ${markMissing("format", pattern)}`;
  if (getFormatInfo(pattern).isDate)
    return compileDateFormat(pattern, form, countsFrom1904 ? DAYS_TO_1904 : 0);
  if (form === "plain")
    // Zeros in front belong to a code, such as the postal code 02134.
    return /^0{2,}$/.test(pattern)
      ? (value) =>
          formatPlainNumber(value).replace(/^\d+$/, (digits) =>
            digits.padStart(pattern.length, "0"),
          )
      : formatPlainNumber;
  // Turns `[$€-407]` into `[$€]`. The locale code would otherwise change the decimal separator from
  // cell to cell.
  const patternWithoutLocale = pattern.replace(/(\[\$[^\]-]+)-[^\]]*\]/g, "$1]");
  return (value) =>
    addExactValue(format(patternWithoutLocale, value, { nbsp: false }).trim(), value);
}

/** Dates follow ISO 8601, because the order of day and month depends on the reader's country. */
function compileDateFormat(pattern: string, form: CellForm, offsetDays: number): WriteNumber {
  const seconds = /s\]?\.0/i.test(pattern) ? "ss.000" : "ss";
  const writeDuration: WriteNumber = (days) =>
    (days < 0 ? "-" : "") + format(`[h]:mm:${seconds}`, Math.abs(days));
  // Brackets, as in `[h]:mm`, mark an elapsed time.
  if (/\[(?:h+|m+|s+)\]/i.test(pattern)) return writeDuration;
  const { year, month, day } = getFormatDateInfo(pattern);
  return (days) => {
    // A value below one day is a time of day. One below a year counts as a duration, unless the
    // pattern shows a month or a year.
    if (days < 0 && !(year || month || day)) return writeDuration(days);
    if (days >= 0 && days < 1) return format(`hh:mm:${seconds}`, days);
    const isDuration = !(year || month) && days < 366;
    const exact = isDuration
      ? writeDuration(days)
      : format(`yyyy-mm-dd hh:mm:${seconds}`, days + offsetDays).replace(/ 00:00:00$/, "");
    const needsOnlyIsoDate = form === "plain" || (month && day);
    return needsOnlyIsoDate
      ? exact
      : `${format(pattern, days + offsetDays, { nbsp: false })} (${exact})`;
  };
}
