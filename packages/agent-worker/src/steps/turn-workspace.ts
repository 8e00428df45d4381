/** Gives the workspace of a step what it needs of its thread. */
import type { Dispatch, TranscriptEvent } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import { sentIn } from "../workspace/sent-files.ts";
import { StepWorkspace, type StepWorkspacePorts } from "../workspace/step-workspace.ts";
import type { StepFiles } from "./step-files.ts";
import type { TurnSurroundings } from "./turn-surroundings.ts";

interface OfTurn extends Pick<StepWorkspacePorts, "turn" | "readable" | "effects"> {
  readonly files: StepFiles;
  /** The step's own questions in the chat, and their answers. */
  answered(): readonly TranscriptEvent[];
}

export function createStepWorkspace(
  dispatch: Dispatch,
  { workspace }: AgentDefinition,
  { memory, sdk }: TurnSurroundings,
  { files, ...own }: OfTurn,
): StepWorkspace {
  return new StepWorkspace({
    ...own,
    dispatch,
    commands: workspace?.commands,
    skills: workspace?.skills,
    simulatedShell: sdk.shell,
    uploads: async () => [...(await memory.sentFiles.of(dispatch)), ...sentIn(own.answered())],
    read: (id) => files.all(dispatch, id),
    store: (content, name) => files.write(dispatch, content, name, { attach: false }),
    warn: (message) => own.turn.log.warn(message),
  });
}
