/**
 * Tests the layers that the pages for contributors list: a folder may import only from folders
 * further down in the table. Also limits the size of folders, and the core's imports of features.
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join, normalize, resolve } from "node:path";
import { describe, expect, it } from "vitest";

const root = resolve(import.meta.dirname, "..");

/** The first column of the table under this heading of a page, from top to bottom. */
function orderUnder(heading: string, page: string): readonly string[] {
  const [, section = ""] = readFileSync(join(root, page), "utf8").split(`## ${heading}\n`);
  const [table = ""] = section.split("\n## ");
  return [...table.matchAll(/^\| `([\w.-]+)` \|/gm)].map(([, name = ""]) => name);
}

/** The paths of a source text's relative imports, as they are written. */
function listRelativeImports(source: string): readonly string[] {
  return [...source.matchAll(/(?:from|import\() ?"(\.[^"]+)"/g)].map(([, path = ""]) => path);
}

/**
 * The imports of a file that lead to a folder which is not below its own. The readers of old
 * records in `stored` belong to several layers, so they are exempt.
 */
function upward(file: string, source: string, order: readonly string[]): readonly string[] {
  const own = file.split("/")[0] ?? "";
  return listRelativeImports(source).flatMap((path) => {
    const [folder = ""] = normalize(join(dirname(file), path)).split("/");
    const isOutside = folder === ".." || (folder.endsWith(".ts") && !order.includes(folder));
    return isOutside ||
      folder === own ||
      [own, folder].includes("stored") ||
      order.indexOf(folder) > order.indexOf(own)
      ? []
      : [`${file} imports ${path}`];
  });
}

describe.each([
  { heading: "Folders of a coordinator", folder: "packages/coordinator/src", glob: "*/**/*.ts" }, // the files directly in src/ serve all folders
  { heading: "Folders of a worker", folder: "packages/agent-worker/src", glob: "*/**/*.ts" },
  { heading: "Measurements", folder: "bench", glob: "*/**/*.ts" }, // the files directly in bench/ may import from any folder
  { heading: "Folders", folder: "research", page: "research/README.md" },
])(
  "the layers of $folder",
  ({ heading, folder, glob = "**/*.ts", page = "docs/internals/README.md" }) => {
    const order = orderUnder(heading, page);
    const files = globSync(glob, { cwd: join(root, folder) });

    it("list every folder exactly once", () => {
      const folders = new Set(files.map((file) => file.split("/")[0] ?? ""));
      expect(order.toSorted()).toEqual([...folders].sort());
    });

    it("import only from folders further down in the table", () => {
      expect(
        files.flatMap((file) =>
          upward(file, readFileSync(join(root, folder, file), "utf8"), order),
        ),
      ).toEqual([]);
    });
  },
);

it("an import from a folder further up in the table is found", () => {
  const source =
    'import type { A } from "../top/a.ts";\nimport { b } from "../low/b.ts";\nimport { c } from "../../core/c.ts";';
  expect(upward("middle/file.ts", source, ["top", "middle", "low"])).toEqual([
    "middle/file.ts imports ../top/a.ts",
  ]);
});

/**
 * The files of the coordinator's core rules that import from a feature, such as chats or memory.
 * This list may only shrink. Call new code of a feature from a file that is already listed.
 */
const RULES_THAT_IMPORT_FEATURES: readonly string[] = [
  "state/accounts/paid-calls.ts",
  "state/apply.ts",
  "state/conversations/acting-tasks.ts",
  "state/conversations/call-notes.ts",
  "state/conversations/chat-answers.ts",
  "state/conversations/concurrent-facts.ts",
  "state/conversations/copied-events.ts",
  "state/conversations/input-store.ts",
  "state/conversations/opening-events.ts",
  "state/conversations/watched-tasks.ts",
  "state/learning/candidates.ts",
  "state/retention/forget.ts",
  "state/retention/overdue.ts",
  "state/retention/removal-batches.ts",
  "state/retention/removal.ts",
  "state/retention/retention.ts",
  "state/tasks/effects/effect-intended.ts",
  "state/tasks/ensembles/member-answers.ts",
  "state/tasks/execution/assignment.ts",
  "state/tasks/execution/commit-step.ts",
  "state/tasks/execution/steps.ts",
  "state/tasks/failures/failover.ts",
  "state/tasks/lifecycle/admission.ts",
  "state/tasks/lifecycle/message-check.ts",
  "state/tasks/lifecycle/open-task.ts",
  "state/tasks/lifecycle/retry.ts",
  "state/tasks/lifecycle/task-counts.ts",
  "state/tasks/lifecycle/task-lifecycle.ts",
  "state/tasks/repeats/alternatives.ts",
  "state/tasks/repeats/call-index.ts",
  "state/tasks/subagents/call-context.ts",
  "state/tasks/subagents/calls.ts",
  "state/tasks/undo/undo.ts",
  "state/tasks/undo/undone-work.ts",
  "state/tasks/waits/effect-resolved.ts",
  "state/team/install-team.ts",
  "state/team/registry.ts",
  "state/team/versions.ts",
];

it("only the listed files of the core rules import from features", () => {
  const rules = join(root, "packages/coordinator/src/rules");
  const isFeature = (file: string): boolean => file.startsWith("state/features/");
  const importsFeature = (file: string): boolean =>
    listRelativeImports(readFileSync(join(rules, file), "utf8")).some((path) =>
      isFeature(join(dirname(file), path)),
    );
  const coreFiles = globSync("**/*.ts", { cwd: rules }).filter((file) => !isFeature(file));
  expect(coreFiles.filter(importsFeature).sort()).toEqual(RULES_THAT_IMPORT_FEATURES);
});

/** `.` stands for the files directly in the folder. */
it("the folders of effects import only from folders further down in their table", () => {
  const order = orderUnder("Folders", "docs/internals/effects.md");
  const folder = join(root, "packages/agent-worker/src/effects");
  const files = globSync("**/*.ts", { cwd: folder });
  expect(order.toSorted()).toEqual([...new Set(files.map(dirname))].sort());

  const wrongImports = files.flatMap((file) => {
    const own = dirname(file);
    return listRelativeImports(readFileSync(join(folder, file), "utf8"))
      .map((path) => dirname(join(own, path)))
      .filter((other) => order.includes(other))
      .filter((other) => order.indexOf(other) < order.indexOf(own))
      .map((other) => `${file} imports from ${other}`);
  });
  expect(wrongImports).toEqual([]);
});

const STORED_FLAGS = /\b(?:isWatchDoubt|isSpent|staysOpen|doubt)\b/;

/** These files name the public field `doubt` of a recording. In quotes, it is a metric's label. */
const PUBLIC_NAMES: readonly string[] = [
  "packages/agent-worker/src/replay/replay-journal.ts",
  "packages/coordinator/src/api/views/recording.ts",
  "packages/protocol/src/api/recording.ts",
];

it("only the schemas, and one file on each side, name the stored flags of an effect", () => {
  const namesFlag = (file: string): boolean =>
    STORED_FLAGS.test(readFileSync(join(root, file), "utf8").replaceAll('"doubt"', ""));
  const files = globSync("packages/*/src/**/*.ts", { cwd: root }).filter(namesFlag);
  expect(files.filter((file) => !PUBLIC_NAMES.includes(file)).sort()).toEqual([
    "packages/agent-worker/src/effects/stored.ts",
    "packages/coordinator/src/rules/state/records/effects/stored.ts",
    "packages/migrations/src/level-11-undo-marks.ts",
    "packages/migrations/src/level-11-writes.ts",
    "packages/protocol/src/commands/effect-commands.ts",
    "packages/protocol/src/tasks/effects.ts",
  ]);
});

const FOLDER_FILES_MAX = 35;

it(`no source folder has more than ${FOLDER_FILES_MAX} files`, () => {
  const files = globSync("packages/*/{src,page}/**/*.{ts,tsx}", { cwd: root });
  const tooLarge = [...Map.groupBy(files, (file) => dirname(file))]
    .filter(([, inFolder]) => inFolder.length > FOLDER_FILES_MAX)
    .map(([folder, inFolder]) => `${folder} has ${inFolder.length} files`);
  expect(files.length).toBeGreaterThan(FOLDER_FILES_MAX);
  expect(tooLarge).toEqual([]);
});
