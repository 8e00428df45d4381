/**
 * The libraries that read and compile a project. Each is loaded at its first use, so that a team
 * which Node can run pays for no compiler. Node's hooks are synchronous, so this needs `require`.
 */
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

export const loadParser = (): typeof import("oxc-parser") => require("oxc-parser");
export const loadResolver = (): typeof import("oxc-resolver") => require("oxc-resolver");
export const loadCompiler = (): typeof import("@swc/wasm") => require("@swc/wasm");
export const loadTsconfigReader = (): typeof import("get-tsconfig") => require("get-tsconfig");
export const loadCommonJsLexer = (): typeof import("cjs-module-lexer") =>
  require("cjs-module-lexer");
