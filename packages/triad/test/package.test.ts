/**
 * The published package contains the other packages, so it needs their dependencies.
 * `scripts/test tarballs` checks that it can be packed, installed and run.
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { OPTIONAL_VERSIONS } from "@triad/protocol/internal";
import { expect, it } from "vitest";
import { parse } from "yaml";

type Names = Readonly<Record<string, string>>;
const root = resolve(import.meta.dirname, "..", "..", "..");
const read = (...path: readonly string[]): string => readFileSync(join(root, ...path), "utf8");
interface Manifest {
  readonly name: string;
  readonly dependencies?: Names;
  readonly devDependencies?: Names;
  readonly optionalDependencies?: Names;
}
const manifestOf = (folder: string): Manifest => JSON.parse(read(folder, "package.json"));
const { catalog } = parse(read("pnpm-workspace.yaml")) as { readonly catalog: Names };

it("the optional packages have the versions that the tests use", () => {
  expect(catalog).toMatchObject(OPTIONAL_VERSIONS);
});

it("the package triad has the dependencies of the packages that it contains, except for the optional ones", () => {
  const parts = globSync("packages/*/package.json", { cwd: root })
    .map((file) => manifestOf(dirname(file)))
    .filter((manifest) => manifest.name !== "@triad/testkit");
  const own = new Set(parts.map(({ name }) => name));
  // The optional ones stay in the workspace, because the image of deploy/docker installs from there.
  const others = parts
    .flatMap(({ dependencies = {} }) => Object.keys(dependencies))
    .filter((name) => !own.has(name) && !Object.hasOwn(OPTIONAL_VERSIONS, name));
  expect(manifestOf(".").dependencies).toEqual(
    Object.fromEntries(others.map((name) => [name, catalog[name]])),
  );
});

// knip does not check these, because tests and scripts import what packages/testkit names without
// depending on it.
it("packages/testkit names only tools that a script or a test uses", () => {
  const files = globSync(
    "{scripts,bench,research,examples,test,packages/*/{test,src,build}}/**/*.{ts,tsx,js}",
    {
      cwd: root,
      exclude: ["test/released/**", "**/node_modules"],
    },
  );
  const sources = files.map((file) => read(file)).join("\n");
  const isUsed = (name: string): boolean =>
    ['"', "/"].some((end) => sources.includes(`"${name}${end}`)) ||
    sources.includes(`"${name.split("/")[1]}"`);
  expect(
    Object.keys(manifestOf("packages/testkit").devDependencies ?? {}).filter(
      (name) => !isUsed(name),
    ),
  ).toEqual([]);
});

it("the triad command installs the same version of Node as the checkout has", () => {
  const [, version] =
    /NODE_VERSION = "([\d.]+)"/.exec(read("packages", "cli", "bin", "bring-node.js")) ?? [];
  expect(new Set(Object.values(manifestOf("packages/testkit").optionalDependencies ?? {}))).toEqual(
    new Set([version]),
  );
});
