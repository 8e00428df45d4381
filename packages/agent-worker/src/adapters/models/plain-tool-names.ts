/**
 * Renames tools for the provider. Providers accept only letters, digits, `_` and `-` in a tool's
 * name, and reject the whole request otherwise, but MCP servers also use dots. So such a tool gets
 * a plain name in the request, and its own name back in the model's calls. The history is renamed
 * too, because it may have the tools of other agents, and names that a model has invented.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4StreamPart } from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";

const LENGTH_MAX = 64;
const NOT_PLAIN = /[^\w-]/g;

export const plainToolNames: LanguageModelMiddleware = {
  specificationVersion: "v4",
  wrapGenerate: async ({ doGenerate, model, params }) => {
    const names = mapToPlainNames(params);
    if (names.size === 0) return doGenerate();
    const response = await model.doGenerate(renameTools(params, names));
    const originalNames = invertNames(names);
    return { ...response, content: response.content.map((part) => withName(part, originalNames)) };
  },
  wrapStream: async ({ doStream, model, params }) => {
    const names = mapToPlainNames(params);
    if (names.size === 0) return doStream();
    const { stream, ...rest } = await model.doStream(renameTools(params, names));
    const originalNames = invertNames(names);
    const restoreNames = new TransformStream<LanguageModelV4StreamPart, LanguageModelV4StreamPart>({
      transform: (part, controller) => controller.enqueue(withName(part, originalNames)),
    });
    return { ...rest, stream: stream.pipeThrough(restoreNames) };
  },
};

type Names = ReadonlyMap<string, string>;

/** Only the names that must change. */
function mapToPlainNames({ tools = [], prompt }: LanguageModelV4CallOptions): Names {
  const taken = new Set(tools.map(({ name }) => name));
  const providerToolNames = new Set(
    tools.filter(({ type }) => type !== "function").map(({ name }) => name),
  );
  for (const { role, content } of prompt) {
    for (const part of role === "assistant" ? content : []) {
      if (part.type !== "tool-call") continue;
      taken.add(part.toolName);
      if (part.providerExecuted === true) providerToolNames.add(part.toolName);
    }
  }
  const names = new Map<string, string>();
  for (const name of [...taken]) {
    const plain = name.replace(NOT_PLAIN, "_").slice(0, LENGTH_MAX) || "_";
    if (providerToolNames.has(name) || plain === name) continue;
    let uniqueName = plain;
    for (let n = 2; taken.has(uniqueName); n++)
      uniqueName = `${plain.slice(0, LENGTH_MAX - `_${n}`.length)}_${n}`;
    taken.add(uniqueName);
    names.set(name, uniqueName);
  }
  return names;
}

const invertNames = (names: Names): Names =>
  new Map([...names].map(([own, plain]) => [plain, own]));

function renameTools(params: LanguageModelV4CallOptions, names: Names): LanguageModelV4CallOptions {
  const { tools, toolChoice, prompt } = params;
  return {
    ...params,
    ...(tools && {
      tools: tools.map((tool) => ({ ...tool, name: names.get(tool.name) ?? tool.name })),
    }),
    ...(toolChoice === undefined ? {} : { toolChoice: withName(toolChoice, names) }),
    prompt: prompt.map((message) =>
      typeof message.content === "string"
        ? message
        : { ...message, content: message.content.map((part) => withName(part, names)) },
    ) as LanguageModelV4CallOptions["prompt"],
  };
}

/** Parts without a tool's name stay as they are. */
function withName<T extends object>(part: T, names: Names): T {
  const name = "toolName" in part ? names.get(part.toolName as string) : undefined;
  return (name === undefined ? part : { ...part, toolName: name }) as T;
}
