/**
 * Lists which files a retry could leave out after a provider has rejected a request. The first
 * retry that works is used, so the smallest loss comes first. Pure.
 */
import { limits } from "@triad/protocol";
import type { ReducedFiles } from "../../../models/reductions.ts";
import type { SentFile } from "./file-forms.ts";

/** With more suspect files than this, pairs are not tried, because there are too many. */
const PAIRED_MAX = 5;

const sortBySize = (files: readonly SentFile[]): readonly SentFile[] =>
  files.toSorted((a, b) => b.bytes - a.bytes);
/** Leaves these files out. Of a PDF, the text is still sent. */
const without = (files: readonly SentFile[]): ReducedFiles =>
  new Map(files.map(({ file, form }) => [file.id, form === "pdf" ? "less" : "none"]));

/**
 * @param suspects the files that may be the only cause. A file that the model has accepted before
 * is not a suspect
 */
export function listFileReductions(
  sent: readonly SentFile[],
  suspects: readonly SentFile[],
): readonly ReducedFiles[] {
  const isText = ({ form }: SentFile): boolean => form === "text";
  const binary = sortBySize(sent.filter((one) => !isText(one)));
  const likely = binary.filter((one) => suspects.includes(one)).slice(0, limits.FILES_MAX);
  const pairs =
    likely.length > PAIRED_MAX
      ? []
      : likely.flatMap((one, i) => likely.slice(i + 1).map((other) => [one, other]));
  const newest = Math.max(...binary.map(({ message }) => message));
  const groups = [
    ...likely.map((one) => [one]),
    binary.filter(({ form }) => form === "pdf"),
    ...pairs,
    ...[1, 2, 4, 8]
      .map((count) => binary.slice(0, count))
      .filter(({ length }) => length < binary.length - 1),
    binary.filter(({ message }) => message === newest).slice(0, binary.length - 1),
    binary.filter(({ message }) => message !== newest),
    binary.filter(({ form }) => form === "picture"),
    binary,
    ...sortBySize(suspects.filter(isText)).map((one) => [one]),
  ];
  const nothing: ReducedFiles = new Map(sent.map(({ file }) => [file.id, "none"]));
  const describe = (reduced: ReducedFiles): string => [...reduced].sort().join();
  const distinct = new Map(groups.map(without).map((one) => [describe(one), one]));
  distinct.delete(describe(nothing));
  return [...distinct.values(), nothing].filter(({ size }) => size > 0);
}

/** For a request with too many tokens: the text of each PDF, and the beginning of each text. */
export function shortenDocuments(sent: readonly SentFile[]): ReducedFiles {
  return new Map(sent.flatMap(({ file, form }) => (form === "picture" ? [] : [[file.id, "less"]])));
}
