/** Loads the forms of code that applications have. TESTS_NODE names another Node to try. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { TeamCode } from "../../src/process/threads/team-code.ts";

type Files = Readonly<Record<string, string>>;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad project "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function write(files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function load(
  names: readonly string[],
  saved?: TeamCode,
): { results: Record<string, unknown>; code: TeamCode; version: string } {
  const { stdout, stderr } = spawnSync(
    process.env["TESTS_NODE"] ?? process.execPath,
    [join(import.meta.dirname, "../fixtures/load-project.ts"), ...names],
    { cwd: folder, encoding: "utf8", input: JSON.stringify(saved) ?? "" },
  );
  expect(stderr).toBe("");
  const { results, ...rest } = JSON.parse(stdout.replaceAll(`${folder}/`, ""));
  return { ...rest, results: Object.fromEntries(names.map((name, i) => [name, results[i]])) };
}

const PROJECT: Files = {
  "base.json":
    '{ "compilerOptions": { "paths": { "@/*": ["./lib/*"] }, "jsxImportSource": "ui" } }',
  "tsconfig.json": '{ "extends": "./base.json", /* a comment */ "include": ["lib"], }',
  "lib/index.ts": 'export const word = "ok"; export interface Order {} type Id = 1; export { Id };',
  "lib/barrel.ts": 'export { word, Order, Id } from "./index";',
  "lib/server.ts": 'export class Server {} throw new Error("only its type is wanted");',
  "lib/policy.json": '{ "word": "ok" }',
  "lib/prompt.md": "ok",
  "lib/page.css": "p {}",
  "lib/old.cjs": 'module.exports = require("./index");',
  "lib/assigned.cts": 'import { word } from "@/index"; export = { word };',
  "core/package.json": '{ "exports": "./index.ts" }',
  "core/tsconfig.json": '{ "files": [], "references": [{ "path": "./tsconfig.lib.json" }] }',
  "core/tsconfig.lib.json": '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
  "core/index.ts": 'export * from "@/own";',
  "core/src/own.ts": 'export const own = "ok";',
  "nest/tsconfig.json": JSON.stringify({
    compilerOptions: {
      module: "commonjs",
      target: "es2021",
      baseUrl: ".",
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    },
  }),
  "nest/mark.ts": `export const seen = []; export const Mark = () => {}; export interface Options {} export enum Kind { A = "a" }
    Reflect.metadata = (key, value) => () => void seen.push(value);`,
  "nest/user.ts":
    'import { Mark } from "mark"; import { Post } from "./post"; export class User { @Mark post: Post }',
  "nest/post.ts":
    'import { Mark } from "mark"; import { User } from "./user"; export class Post { @Mark user: User }',
  "node_modules/ui/jsx-runtime.js": "exports.jsx = (tag, { children }) => children;",
  "node_modules/computed/index.js": 'Object.assign(exports, { ["wo" + "rd"]: "ok" });',
  "node_modules/callable/index.js": 'module.exports = () => "ok";',
  "node_modules/babel/index.js": 'exports.__esModule = true; exports.default = "ok";',
  "node_modules/unbuilt/package.json": '{ "main": "index.ts" }',
  "node_modules/unbuilt/index.ts": 'export const word: string = "ok";',
};

const FORMS: Files = {
  "alias.ts": 'export { word as result } from "@/index";',
  "folder.js": 'export { word as result } from "./lib";',
  "emitted.ts": 'export { word as result } from "./lib/index.js";',
  "type.ts": 'import { Order, word } from "./lib/index.ts"; export const result: Order = word;',
  "node-type.ts": 'import { PathLike } from "fs"; export const result: PathLike = "ok";',
  "elided.ts": 'import { Server } from "@/server"; export const result: Server = "ok";',
  "barrel.ts": 'export { word as result } from "@/barrel";',
  "enum.ts":
    'const enum A { B = "ok" } namespace N { export const c = A.B } export const result = N.c;',
  "parameter.ts":
    'class A { constructor(public b: string) {} } export const result = new A("ok").b;',
  "using.ts": 'export let result; { using a = { [Symbol.dispose]() { result = "ok"; } }; }',
  "decorator.ts":
    "const ok = (_, { name }) => () => name; class A { @ok ok() {} } export const result = new A().ok();",
  "json.ts":
    'import all, { word } from "./lib/policy.json"; export const result = all.word && word;',
  "text.ts": 'import "@/page.css"; export { default as result } from "@/prompt.md?raw";',
  "mail.tsx": 'import "server-only"; export const result = await (<p>ok</p>);',
  "sibling.ts": 'export { own as result } from "core";',
  "unbuilt.ts": 'export { word as result } from "unbuilt";',
  "named.ts": 'import { word } from "computed"; export const result = word;',
  "star.ts": 'import "@/index"; import * as all from "computed"; export const result = all.word;',
  "call.ts": 'export const result = call(); import "@/index"; import * as call from "callable";',
  "default.ts": 'import "@/index"; import word from "babel"; export const result = word;',
  "require.ts":
    '#!/bin/node\nexport const result = require.main !== module && require(__dirname + "/lib").word;',
  "equals.ts": 'import lib = require("./lib/assigned.cts"); export const result = lib.word;',
  "old.ts": 'export { word as result } from "./lib/old.cjs";',
  "later.ts": 'export const result = async () => (await import("@/barrel")).word;',
  "nest/service.ts": `import { Kind, Mark, Options, seen } from "mark"; import { User } from "./user";
    @Mark class Service { unset: string; constructor(user: User, options: Options, kind: Kind) {} }
    const types = seen.find(Array.isArray).map(({ name }) => name).join();
    export const result = types === "User,Object,String" && !("unset" in new Service()) && "ok";`,
};

it.each([undefined, "commonjs", "module"])("loads each form in a package of type %s", (type) => {
  write({ ...PROJECT, ...FORMS, "package.json": JSON.stringify({ type }) });
  symlinkSync("../core", join(folder, "node_modules/core"));
  const names = Object.keys(FORMS);
  const first = load(names);
  expect(first.results).toEqual(Object.fromEntries(names.map((name) => [name, "ok"])));
});

it("leaves a file that Node can run as it is, whatever tsconfig.json says", () => {
  write({
    ...PROJECT,
    "tsconfig.json": '{ "extends": "missing" }',
    "effect.ts": "export const unused = (globalThis.hasRun = true);",
    "team.ts": `import { unused } from "./effect.ts"; import all from "babel"; class A { b: 1 }
      export const result = [globalThis.hasRun, typeof all, "b" in new A(), typeof require];`,
  });
  expect(load(["team.ts"]).results).toEqual({ "team.ts": [true, "object", true, "undefined"] });
});

it("counts files that are imported later, and runs saved code without the project", () => {
  write({ ...PROJECT, ...FORMS });
  const first = load(["later.ts"]);
  write({ "lib/index.ts": 'export const word = "changed";' });
  expect(load(["later.ts"]).version).not.toBe(first.version);
  for (const name of ["lib", "later.ts", "tsconfig.json"])
    rmSync(join(folder, name), { recursive: true });
  expect(load(["later.ts"], first.code)).toEqual(first);
});

it("names the user's line and a remedy", () => {
  const mistakes: Readonly<Record<string, readonly [code: string, remedy: string]>> = {
    "alias.ts": ['import "~/nothing";', "`paths` in tsconfig.json"],
    "path.ts": ['import "./nothing";', "correct the path"],
    "name.ts": ['import { wrod } from "@/index"; wrod();', "correct the name"],
    "asset.ts": ['import "@/prompt.md";', "?raw"],
    "syntax.tsx": ["const a = { b: 1 c: 2 };", "correct the syntax"],
    "throws.ts": ['throw new Error("no DATABASE_URL");', "--env-file"],
  };
  write(PROJECT);
  for (const [name, [code]] of Object.entries(mistakes))
    write({ [name]: `export enum A { B, C, D }\ninterface E {}\n${code}` });
  const { results } = load(Object.keys(mistakes));
  for (const [name, [, remedy]] of Object.entries(mistakes)) {
    expect.soft(results[name]).toContain(`(${name}:3); `);
    expect.soft(results[name]).toContain(remedy);
  }
});

it("reads a file again that the program has removed from require.cache", () => {
  write({
    "price.json": "1",
    "rate.cjs": "module.exports = 1;",
    "fresh.ts": `import { writeFileSync } from "node:fs"; import { createRequire } from "node:module";
      const require = createRequire(import.meta.url);
      require("./rate.cjs");
      export const result = () => [2, 3].flatMap((value) => {
        writeFileSync("price.json", String(value));
        writeFileSync("rate.cjs", "module.exports = " + value);
        for (const file of ["./price.json", "./rate.cjs"]) delete require.cache[require.resolve(file)];
        return [require("./price.json"), require("./rate.cjs")];
      });`,
  });
  const { results, code } = load(["fresh.ts"]);
  expect(results).toEqual({ "fresh.ts": [2, 2, 3, 3] });
  expect(load(["fresh.ts"], code).results).toEqual(results);
});
