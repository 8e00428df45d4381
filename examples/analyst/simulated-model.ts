/**
 * A simulated model, so that the example needs no key. It reads the skill, runs the commands that
 * it finds there, and attaches the report.
 */
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";

export interface Call {
  readonly tool: string;
  readonly input: object;
}

/**
 * What the model knows: the names of the user's files, and the results of each round since the last
 * message.
 */
export type Script = (
  files: readonly string[],
  rounds: readonly (readonly unknown[])[],
) => string | readonly Call[];

export const nextMove: Script = (files, rounds) => {
  const sheet = files.findLast((name) => name.endsWith(".xlsx"));
  if (sheet === undefined)
    return "I am a simulated model. Send me sales.xlsx, and I will write a report.";
  const [skill, ...runs] = rounds.map(
    ([first]) => first as { text?: string; exitCode?: number; stdout?: string; stderr?: string },
  );
  if (skill === undefined)
    return [{ tool: "read_file", input: { name: "skills/sales-report/SKILL.md" } }];
  const failed = runs.find(({ exitCode = 0 }) => exitCode !== 0);
  if (failed !== undefined) return `A command has failed: ${failed.stderr}`;
  const commands = [...(skill.text ?? "").matchAll(/^ +\$ (.+)$/gm)].map(([, line = ""]) => line);
  const command = commands[runs.length]?.replace(
    "FILE",
    () => `'${sheet.replaceAll("'", "'\\''")}'`,
  );
  if (command !== undefined) return [{ tool: "bash", input: { command } }];
  if (runs.length === commands.length) return [{ tool: "attach", input: { name: "report.md" } }];
  return `${runs.at(-2)?.stdout?.trim()} The report is attached.`;
};

export function simulatedModel(script: Script): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    provider: "simulated",
    modelId: "analyst",
    async doStream({ prompt }) {
      const texts = prompt.flatMap(({ role, content }) =>
        role === "user" ? content.map((part) => (part.type === "text" ? part.text : "")) : [],
      );
      const files = [...texts.join().matchAll(/<triad-file>(.*?)<\/triad-file>/g)].map(
        ([, json = ""]) => String(JSON.parse(json).name),
      );
      const rounds = prompt
        .slice(prompt.findLastIndex(({ role }) => role === "user"))
        .flatMap(({ role, content }) =>
          role === "tool"
            ? [
                content.map((part) =>
                  "output" in part && "value" in part.output ? part.output.value : null,
                ),
              ]
            : [],
        );
      const move = script(files, rounds);
      const said =
        typeof move === "string"
          ? ([
              { type: "text-start", id: "text" },
              { type: "text-delta", id: "text", delta: move },
              { type: "text-end", id: "text" },
            ] as const)
          : move.map(
              ({ tool, input }) =>
                ({
                  type: "tool-call",
                  toolCallId: crypto.randomUUID(),
                  toolName: tool,
                  input: JSON.stringify(input),
                }) as const,
            );
      const usage = {
        inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 0, text: 0, reasoning: 0 },
      };
      const finish = {
        type: "finish",
        finishReason: { unified: typeof move === "string" ? "stop" : "tool-calls", raw: undefined },
        usage,
      } as const;
      return { stream: simulateReadableStream({ chunks: [...said, finish] }) };
    },
  });
}
