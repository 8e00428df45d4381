/** Says at the start of a team which optional packages it lacks, and how to install them. */
import type { TeamDefinition } from "../authoring/define.ts";
import { installCommand, searchFrom } from "./optional-packages.ts";

export function packageWarnings(
  { agents }: Pick<TeamDefinition, "agents">,
  teamUrl: string,
): readonly string[] {
  searchFrom(teamUrl);
  const withShell = agents.find(({ workspace }) => workspace?.commands === true);
  const shell = withShell && installCommand(["just-bash"]);
  return shell === undefined
    ? []
    : [`agent ${withShell?.name} can't run commands without an optional package: ${shell}`];
}
