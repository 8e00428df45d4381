/**
 * Lets a folder that a team reads, such as its Agent Skills, count as the team's code. The folder
 * is then a part of the team's version, and a saved version keeps the folder as it was.
 */

export interface KeptFile {
  readonly url: string;
  /** Base64. */
  readonly source: string;
}

/** @param folder a URL that ends with a slash */
export type FolderKeeper = (folder: string, read: () => readonly KeptFile[]) => readonly KeptFile[];

/** In the global symbol registry, because a team may use its own copy of this package. */
const KEEPER = Symbol.for("triad.folder-keeper");

/** For this thread. */
export function keepFoldersWith(keeper: FolderKeeper): void {
  Reflect.set(globalThis, KEEPER, keeper);
}

export const keptFolder: FolderKeeper = (folder, read) =>
  (Reflect.get(globalThis, KEEPER) as FolderKeeper | undefined)?.(folder, read) ?? read();
