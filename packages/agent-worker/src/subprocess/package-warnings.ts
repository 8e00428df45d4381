/** Says at the start of a team which optional packages it lacks, and how to install them. */
import type { TeamDefinition } from "../authoring/define.ts";
import { installCommand, searchFrom } from "./optional-packages.ts";

export function packageWarnings(
  { agents }: Pick<TeamDefinition, "agents">,
  teamUrl: string,
): readonly string[] {
  searchFrom(teamUrl);
  const seesPictures = agents.some(
    ({ model, modelObject }) => modelObject !== undefined || model?.startsWith("openai") === true,
  );
  const pictures = seesPictures ? installCommand(["sharp", "heic-decode"]) : undefined;
  const withShell = agents.find(({ workspace }) => workspace?.commands === true);
  const shell = withShell && installCommand(["just-bash"]);
  return [
    ...(pictures === undefined
      ? []
      : [
          `if users send large photos, HEIC or TIFF, models need optional packages to see them: ${pictures}`,
        ]),
    ...(shell === undefined
      ? []
      : [`agent ${withShell?.name} can't run commands without an optional package: ${shell}`]),
  ];
}
