/**
 * The offline search. VitePress sends the functions of `miniSearch` to the browser as text, so they
 * can use nothing from outside their own bodies.
 */
import type { DefaultTheme } from "vitepress";

const NOT_SEARCHED = /^(?:internals\/|project\/|index\.md)/;

export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  _render: (source, env, markdown) =>
    NOT_SEARCHED.test(env.relativePath) ? "" : markdown.render(source, env),
  miniSearch: {
    options: {
      // "hand-off" is also found as "handoff".
      tokenize: (text) =>
        (text.match(/[\p{L}\p{N}]+(?:[-_][\p{L}\p{N}]+)*/gu) ?? []).flatMap((word) => {
          const parts = word.split(/[-_]/);
          return parts.length === 1 ? parts : [...parts, parts.join("")];
        }),
      // Drops filler words and common endings, so that "tracing" finds "traces".
      processTerm: (term) =>
        /^(?:an?|the|to|of|in|on|for|with|and|is|how|do|can|i|my)$/i.test(term)
          ? null
          : term
              .toLowerCase()
              .replace(/ie[sd]$/, "y")
              .replace(/(?<=.{4})(?:ing|e[sd]?)$|(?<=.{2}[^s])s$/, ""),
    },
    searchOptions: {
      fuzzy: (term) => (term.length > 5 ? 1 : false),
      // A guide comes before its edge cases, the reference, and the notes on upgrades.
      boostDocument: (id, _term, stored) =>
        /\/reference\/|\/upgrading|edge.cases/.test(`${id} ${stored?.titles}`) ? 0.4 : 1,
    },
  },
};
