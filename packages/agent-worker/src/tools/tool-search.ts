/**
 * Supports `toolSearch()` and `deferLoading` of the AI SDK, with which a model finds tools by
 * keyword instead of getting them all. The SDK leaves the search to the loop that runs the tools. A
 * model gets a deferred tool once a search has returned its name.
 */
import { z } from "zod";
import type { Tool } from "../authoring/turn.ts";
import { compileQuery } from "./word-match.ts";

type ToolSet = Readonly<Record<string, Tool>>;

interface Candidate {
  readonly name: string;
  readonly description?: string;
}

type Rank = (search: { query: string; tools: Candidate[] }) => string[] | PromiseLike<string[]>;

/** The registered symbols by which all copies of the SDK know a search and its options. */
const IS_SEARCH = Symbol.for("vercel.ai.toolSearch");
const RANK = Symbol.for("vercel.ai.toolSearch.search");
const RESULTS_MAX = Symbol.for("vercel.ai.toolSearch.maxResults");

const DEFAULT_SEARCH = {
  [IS_SEARCH]: true,
  description:
    "Finds more tools by keywords. You can call those that it returns in your next move.",
  inputSchema: z.object({ query: z.string().min(1) }),
};

const resultSchema = z.object({ tools: z.array(z.object({ name: z.string() })) });

export const isToolSearch = (tool: Tool | undefined): boolean =>
  tool !== undefined && IS_SEARCH in tool;

export const isDeferred = (tool: Tool | undefined): boolean =>
  tool?.deferLoading === true && !isToolSearch(tool);

/**
 * Gives each search its `execute`. Deferred tools without a search get the tool `tool_search`.
 * @param getSearchable the names of the tools that may be found, if not all
 */
export function bindToolSearch(
  tools: ToolSet,
  getSearchable?: () => readonly string[] | undefined,
): ToolSet {
  const deferred = Object.entries(tools).filter(([, tool]) => isDeferred(tool));
  const hasSearch = Object.values(tools).some(isToolSearch);
  if (!hasSearch && deferred.length === 0) return tools;
  const bind = (search: Omit<Tool, "execute">): Tool => ({
    ...search,
    readOnly: true,
    async execute({ query }: { readonly query: string }) {
      const searchable = getSearchable?.();
      const candidates = deferred
        .filter(([name]) => searchable?.includes(name) !== false)
        .map(toCandidate);
      const rank: Rank = Reflect.get(search, RANK) ?? rankByWords;
      const names = new Set(await rank({ query, tools: structuredClone(candidates) }));
      const found = [...names].flatMap((name) => candidates.find((one) => one.name === name) ?? []);
      return { tools: found.slice(0, Reflect.get(search, RESULTS_MAX) ?? 5) };
    },
  });
  if (!hasSearch) return { tool_search: bind(DEFAULT_SEARCH), ...tools };
  return Object.fromEntries(
    Object.entries(tools).map(([name, tool]) => [name, isToolSearch(tool) ? bind(tool) : tool]),
  );
}

/** The names in the result of a search. */
export function readFoundTools(result: unknown): readonly string[] {
  return resultSchema.safeParse(result).data?.tools.map(({ name }) => name) ?? [];
}

function toCandidate([name, { description }]: [string, Tool]): Candidate {
  const text =
    typeof description === "function" ? description({ context: {} } as never) : description;
  return text === undefined ? { name } : { name, description: text };
}

/** A word counts twice in a name, and once in a description, as in the SDK's own loop. */
const rankByWords: Rank = ({ query, tools }) => {
  const countHits = compileQuery(query);
  return tools
    .map(({ name, description }) => ({ name, hits: 2 * countHits(name) + countHits(description) }))
    .filter(({ hits }) => hits > 0)
    .sort((a, b) => b.hits - a.hits)
    .map(({ name }) => name);
};
