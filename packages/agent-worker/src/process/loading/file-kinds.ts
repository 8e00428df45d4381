/** Tells the kinds of files apart, by their URL or path. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isOwnFile } from "../../own-files.ts";

export const isPackaged = (url: string): boolean => url.includes("/node_modules/");

/**
 * Whether a file is the author's own code. That includes the other packages of a monorepo, because
 * symbolic links are followed.
 */
export const isAuthors = (url: string): boolean =>
  url.startsWith("file:") && !isPackaged(url) && !isOwnFile(url);

export const isScript = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);
export const isTypeScript = (path: string): boolean => /\.[cm]?tsx?$/.test(path);

/** The format that the extension or package.json demands. Without one, the syntax decides. */
export function readDeclaredFormat(path: string): "module" | "commonjs" | undefined {
  if (/\.m[jt]s$/.test(path)) return "module";
  if (/\.c[jt]s$/.test(path)) return "commonjs";
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    const manifest = join(folder, "package.json");
    if (existsSync(manifest)) {
      const { type } = JSON.parse(readSource(manifest)) as { readonly type?: unknown };
      return type === "module" || type === "commonjs" ? type : undefined;
    }
    if (folder === dirname(folder) || folder.endsWith("/node_modules")) return undefined;
  }
}

/** Without a byte order mark. */
export const readSource = (path: string): string => new TextDecoder().decode(readFileSync(path));
