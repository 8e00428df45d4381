/** What a model gets of a workspace: its tools, and the text about them in its instructions. */

import type { Json } from "@triad/protocol";
import { z } from "zod";
import { SKILLS_FOLDER } from "../authoring/agent-skills.ts";
import type { AgentDefinition } from "../authoring/define.ts";
import { defineTool } from "../authoring/define-tool.ts";
import type { ToolCallContext } from "../authoring/tool-options.ts";
import type { Tool } from "../authoring/turn.ts";
import type { WorkspaceDefinition } from "../authoring/workspace-fields.ts";
import { defineReaderTool, READ_FILE } from "../models/file-reader.ts";
import { runInOrder } from "../models/run-tools.ts";
import { shortened } from "./shell.ts";
import type { StepWorkspace } from "./step-workspace.ts";

type Tools = Readonly<Record<string, Tool>>;

export const SHOWN_LENGTH_MAX = 16_000;
const PATHS_SHOWN = 100;
const name = z.string().min(1).max(1_024).describe("The file's relative path in the workspace");

function addWarning({ workspace }: ToolCallContext["turn"], result: Json): Json {
  const { warning } = workspace as StepWorkspace;
  return warning === undefined ? result : { warning, result };
}

const FILE_TOOLS: Tools = {
  [READ_FILE]: defineReaderTool(
    "Reads a page of a file of the workspace: a text, a document or a picture. The last page has no `next`. The name . lists all files.",
    async (path, from, { turn }: ToolCallContext) =>
      /^\.\/?$/.test(path)
        ? addWarning(turn, await turn.workspace.list())
        : (turn.workspace as StepWorkspace).page(path, from),
  ),
  write_file: defineTool({
    description: "Writes a text file into the workspace. It replaces a file of that name.",
    inputSchema: z.object({ name, content: z.string() }),
    async execute(input, { turn }) {
      await turn.workspace.write(input.name, input.content);
      return addWarning(turn, `Wrote ${input.name}.`);
    },
  }),
  attach: defineTool({
    description:
      "Gives a file of the workspace to the user, with your answer. The user gets no file without this.",
    inputSchema: z.object({ name }),
    async execute(input, { turn }) {
      const content = await turn.workspace.read(input.name);
      if (content.length === 0) throw new Error(`${input.name} is empty.`);
      return `Attached ${(await turn.file(content, input.name)).name}.`;
    },
  }),
};

const BASH_DESCRIPTION =
  "Runs a shell command in the workspace. Use relative paths. Only the files there last until the next command, not variables and not /tmp.";
const SIMULATED =
  "There is no network, and nothing can be installed. It has the usual Unix tools, awk, jq, yq, xan, sqlite3, and python3 with its standard library. " +
  "`to-text FILE [SHEET]` prints a PDF, an Office document or a text in any encoding as UTF-8. A sheet comes as CSV.";

const LIMITS =
  "It lacks git, node, perl, pip, curl, zip, unzip, iconv, bc, patch, cmp, dd, xxd, the dot commands of sqlite3, and rare options. " +
  "Python has zipfile and codecs, but no sqlite3, subprocess or threads. It opens files of up to 8 MiB: pass larger ones through stdin and stdout. " +
  "A command that needs something missing fails, and changes no file.";

const createBashTool = (description: string): Tool =>
  defineTool({
    description,
    inputSchema: z.object({ command: z.string().min(1) }),
    async execute({ command }, { turn }) {
      const { stdout, stderr, exitCode, changed, removed, notKept } =
        await turn.workspace.run(command);
      const paths = Object.entries({ changed, removed }).flatMap(([kind, all]) =>
        all.length === 0
          ? []
          : [[kind, all.length > PATHS_SHOWN ? [...all.slice(0, PATHS_SHOWN), "…"] : all]],
      );
      const output = {
        stdout: shortened(stdout, SHOWN_LENGTH_MAX),
        stderr: shortened(stderr, SHOWN_LENGTH_MAX / 4),
      };
      return addWarning(turn, {
        exitCode,
        ...Object.fromEntries(paths),
        ...(notKept === undefined ? {} : { notKept }),
        ...output,
      });
    },
  });
const REAL_BASH = createBashTool(BASH_DESCRIPTION);
const SIMULATED_BASH = createBashTool(`${BASH_DESCRIPTION} ${SIMULATED} ${LIMITS}`);

/** An author's tool of the same name wins. */
export function withWorkspaceTools(authorTools: Tools, agent: AgentDefinition): Tools {
  const { workspace } = agent;
  if (workspace === undefined) return authorTools;
  const { commands } = workspace;
  const builtInTools: Tools = {
    ...FILE_TOOLS,
    ...(commands === undefined ? {} : { bash: commands === true ? SIMULATED_BASH : REAL_BASH }),
  };
  const tools = { ...builtInTools, ...authorTools };
  for (const tool of Object.keys(builtInTools)) runInOrder(tools[tool] as Tool);
  return tools;
}

export function withWorkspaceInstructions(
  instructions: string,
  workspace: WorkspaceDefinition | undefined,
): string {
  if (workspace === undefined) return instructions;
  const files =
    "You have a workspace: a folder whose files last as long as this conversation. The user's files are in it, under their names.";
  const skills =
    workspace.skills?.list.map(
      (skill) => `- ${skill.name} (${skill.path}): ${skill.description}`,
    ) ?? [];
  const skillsIntroduction =
    `Its read-only folder ${SKILLS_FOLDER} has these skills. If one fits the task, read its SKILL.md first, and follow it. ` +
    "The paths in a skill start at its own folder.";
  return `${instructions}\n\n${[files, ...(skills.length === 0 ? [] : [skillsIntroduction, ...skills])].join("\n")}`;
}
