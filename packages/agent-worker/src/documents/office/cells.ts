/**
 * Formats the cells and rows of spreadsheets as text. The `CellForm` "shown" gives a value as the
 * sheet displays it, and "plain" gives it without units or markup, for programs. Pure.
 */
import { stringify } from "csv-stringify/sync";
import { format, getFormatDateInfo, getFormatInfo, isValidFormat } from "numfmt";
import { markMissing, markRun } from "../marks.ts";
import type { CellForm } from "../section.ts";

export const HIDDEN_ROW = "[hidden row]";
/** From 1900 to 1904, where some workbooks begin to count. */
const DAYS_TO_1904 = 1_462;

/** A line of CSV, without the empty cells at its end. */
export function writeRow(cells: readonly (string | undefined)[]): string {
  return stringify([cells.slice(0, cells.findLastIndex(Boolean) + 1)]);
}

/** @param column counted from 1 */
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
  readonly conditional: readonly string[];
  /** The texts of its headers and footers. */
  readonly margins: readonly string[];
}

const RANGES_NAMED = 30;

const nameRanges = (ranges: readonly string[]): string =>
  ranges.slice(0, RANGES_NAMED).join(", ") + (ranges.length > RANGES_NAMED ? ", and more" : "");

export function describeLayout({ merged, conditional, margins }: SheetLayout): string[] {
  const headerAndFooter = margins.join(" ").replace(/\s+/g, " ").trim();
  const warning = `${nameRanges(conditional)} may show another unit or colour, or be struck`;
  return [
    merged.length > 0 && `[merged cells: ${nameRanges(merged)}]`,
    headerAndFooter && `[header and footer: ${headerAndFooter}]`,
    conditional.length > 0 && markMissing("conditional formats", warning),
  ].flatMap((note) => note || []);
}

/** Excel shows 15 digits. Further ones are the noise of binary fractions. */
const writePlain = (value: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(15)));

/** Adds the exact value if the cell rounds or scales it, or shows its sign only by a colour. */
export function addExactValue(shown: string, value: number): string {
  const exact = writePlain(value);
  if (shown === "") return markRun(exact, { isHidden: true });
  const digits = exact.replace(/\D/g, "").replace(/^0+/, "");
  const isExact = shown.replace(/\D/g, "").includes(digits) && (value >= 0 || /[-−(]/.test(shown));
  return isExact ? shown : `${shown} (${exact})`;
}

export type WriteNumber = (value: number) => string;

/** @param pattern a number format of Excel */
export function compileFormat(
  pattern: string,
  form: CellForm,
  countsFrom1904 = false,
): WriteNumber {
  if (/^(?:general|@|)$/i.test(pattern)) return writePlain;
  if (!isValidFormat(pattern))
    return form === "plain"
      ? writePlain
      : (value) => `${writePlain(value)} ${markMissing("format", pattern)}`;
  if (getFormatInfo(pattern).isDate)
    return compileDateFormat(pattern, form, countsFrom1904 ? DAYS_TO_1904 : 0);
  if (form === "plain") return writePlain;
  // The country of a currency must not change the decimal point from cell to cell.
  const patternWithoutLocale = pattern.replace(/(\[\$[^\]-]+)-[^\]]*\]/g, "$1]");
  return (value) =>
    addExactValue(format(patternWithoutLocale, value, { nbsp: false }).trim(), value);
}

/** Dates follow ISO 8601, because the order of day and month depends on the reader's country. */
function compileDateFormat(pattern: string, form: CellForm, offsetDays: number): WriteNumber {
  const seconds = /s\]?\.0/i.test(pattern) ? "ss.000" : "ss";
  const writeDuration: WriteNumber = (days) =>
    (days < 0 ? "-" : "") + format(`[h]:mm:${seconds}`, Math.abs(days));
  if (/\[(?:h+|m+|s+)\]/i.test(pattern)) return writeDuration;
  const { year, month, day } = getFormatDateInfo(pattern);
  return (days) => {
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
