/** Sorts the commands of `triad --help` under headings. */
import { type Command, Help } from "commander";

const GROUPS: Readonly<Record<string, string>> = {
  "Write a team:": "init dev test replay examples explain agents",
  "Give it work:":
    "submit run tasks conversations actors questions stops signals schedule files mcp",
  "Watch it:": "status top doctor usage scores variants history",
  "Run it in production:":
    "start generate up down deploy restart scale level coordinators worker coordinator",
  "Manage data and access:": "backup restore chats data keys spaces audit",
};
const OTHERS = "Other commands:";

export function groupCommands(program: Command): void {
  const headings = [...Object.keys(GROUPS), OTHERS];
  for (const command of program.commands) {
    command.helpGroup(
      headings.find((one) => GROUPS[one]?.split(" ").includes(command.name())) ?? OTHERS,
    );
  }
  program.commandsGroup(OTHERS).helpCommand(true);
  // Commander would order the groups as their first commands were defined.
  program.configureHelp({
    groupItems(...args) {
      const groups = [...new Help().groupItems(...args)];
      return new Map(groups.sort(([a], [b]) => headings.indexOf(a) - headings.indexOf(b)));
    },
  });
}
