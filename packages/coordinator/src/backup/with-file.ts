/** Opens a file, passes it to `use`, and always closes it. */
import { type FileHandle, open } from "node:fs/promises";

export async function withFile<T>(
  path: string,
  flags: string,
  use: (file: FileHandle) => Promise<T>,
): Promise<T> {
  // Readable by its owner only, because a backup contains all conversations.
  const file = await open(path, flags, 0o600);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}
