/**
 * Chooses what to leave out after a provider has refused a request with files. The first try that
 * works counts, so the smallest loss comes first. Pure.
 */
import { limits } from "@triad/protocol";
import type { Lowered, Sent } from "./file-forms.ts";

/** Above this number, there are too many pairs. */
const PAIRED_MAX = 5;

const bySize = (files: readonly Sent[]): readonly Sent[] =>
  files.toSorted((a, b) => b.bytes - a.bytes);
/** A PDF still has its text. */
const without = (files: readonly Sent[]): Lowered =>
  new Map(files.map(({ file, form }) => [file.id, form === "pdf" ? "less" : "none"]));

/**
 * @param suspects the files that may be the only cause. A file that the model has taken before is
 *   none
 * @param isTooLong the provider says that the request has too many tokens
 */
export function triesOf(
  sent: readonly Sent[],
  suspects: readonly Sent[],
  isTooLong: boolean,
): readonly Lowered[] {
  const isText = ({ form }: Sent): boolean => form === "text";
  const binary = bySize(sent.filter((one) => !isText(one)));
  const likely = binary.filter((one) => suspects.includes(one)).slice(0, limits.FILES_MAX);
  const pairs =
    likely.length > PAIRED_MAX
      ? []
      : likely.flatMap((one, i) => likely.slice(i + 1).map((other) => [one, other]));
  const newest = Math.max(...binary.map(({ message }) => message));
  const shorter: Lowered = new Map(
    sent.flatMap(({ file, form }) => (form === "picture" ? [] : [[file.id, "less"]])),
  );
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
    ...bySize(suspects.filter(isText)).map((one) => [one]),
  ];
  const nothing: Lowered = new Map(sent.map(({ file }) => [file.id, "none"]));
  const tries = [...(isTooLong ? [shorter] : []), ...groups.map(without), nothing];
  return [...new Map(tries.map((one) => [[...one].sort().join(), one])).values()].filter(
    ({ size }) => size > 0,
  );
}
