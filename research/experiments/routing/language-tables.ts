/** The tables by language of `experiment routing`. */
import type { Row, Table } from "../harness/experiment.ts";
import { LANGUAGE_WAYS, LANGUAGES, type LanguageShares } from "./languages.ts";

const formatShares = (...shares: readonly (number | undefined)[]): string =>
  shares.map((share = 0) => (100 * share).toFixed(0)).join(" / ");

export function tabulateLanguages(rows: readonly Row[]): readonly Table[] {
  const groups = Map.groupBy(rows, ({ parameters }) => String(parameters["languages"]));
  const ways = [...groups].map(([name, own]) => ({
    ...LANGUAGE_WAYS[name]!,
    results: own.map(({ values }) => values as LanguageShares),
  }));
  const { tested } = ways[0]!.results[0]!;
  const taught = Math.max(...ways.map(({ results }) => results[0]!.taught));
  const columns = ["", ...Object.values(LANGUAGES)];
  return [
    {
      title: `MASSIVE, ${tested} messages a language, feedback on ${taught} others: per cent at the right agent / at a wrong one. The fallback gets the rest`,
      columns,
      rows: ways.map(({ label, results }) => [
        label,
        ...results.map(({ right, wrong }) => formatShares(right, wrong)),
      ]),
    },
    {
      title:
        "MASSIVE, second messages: per cent right after a change of subject / on the same subject / for a short reply",
      columns,
      rows: ways
        .filter(({ converses }) => converses)
        .map(({ label, results }) => [
          label,
          ...results.map(({ changed, continued, replied }) =>
            formatShares(changed, continued, replied),
          ),
        ]),
    },
  ];
}
