/** The program that runs one command. Its files are in memory, and just-bash gets no network. */
import { hash, randomUUID } from "node:crypto";
import type { Command, IFileSystem } from "just-bash";
import {
  HOME,
  outputOf,
  type ShellEnd,
  type ShellFile,
  type ShellOrder,
} from "../../workspace/shell.ts";
import { whyUnreadable } from "../converters/document-text.ts";
import { type JobPorts, serveJob } from "../subprocess/serve-job.ts";
import { toText } from "./to-text.ts";

/**
 * After the command, a file that it has not read gives this and its SHA-256. So it is known without
 * its bytes, wherever it has moved.
 */
const UNREAD = randomUUID();

const toTextCommand: Command["execute"] = async ([path, name], { fs, cwd }) => {
  const failed = (words: string) => ({ stdout: "", stderr: `to-text: ${words}\n`, exitCode: 1 });
  if (path === undefined || path === "--help") return failed("usage: to-text FILE [SHEET]");
  if (!(await fs.exists(fs.resolvePath(cwd, path))))
    return failed(`${path}: No such file or directory`);
  const bytes = await fs.readFileBuffer(fs.resolvePath(cwd, path));
  return toText(bytes, name).then(
    (output) => ({ ...output, exitCode: 0 }),
    (error: unknown) => failed(`${path} can't be read, because ${whyUnreadable(error)}`),
  );
};

async function filesAfter(
  fs: IFileSystem,
  order: ShellOrder,
): Promise<Pick<ShellEnd, "files" | "contents" | "others">> {
  const paths = fs.getAllPaths().filter((path) => path.startsWith(`${HOME}/`));
  if (paths.length > order.filesMax) return { files: "too large" };
  const known = new Set(order.files.map(({ sha256 }) => sha256));
  const [files, others, contents] = [
    [] as ShellFile[],
    [] as string[],
    new Map<string, Uint8Array>(),
  ];
  for (const whole of paths) {
    const path = whole.slice(HOME.length + 1);
    const { isFile, isDirectory, mode } = await fs.lstat(whole);
    if (isDirectory) files.push({ path });
    else if (!isFile) others.push(path);
    else {
      const content = await fs.readFileBuffer(whole);
      const [mark, unread] = Buffer.from(content.subarray(0, 128)).toString().split(" ");
      const sha256 = (mark === UNREAD ? unread : undefined) ?? hash("sha256", content, "hex");
      if (!known.has(sha256)) contents.set(sha256, content);
      files.push({ path, sha256, isExecutable: (mode & 0o100) !== 0 });
    }
  }
  return [...contents.values()].reduce((sum, { length }) => sum + length, 0) > order.bytesMax
    ? { files: "too large" }
    : { files, contents, others };
}

async function run(order: ShellOrder, { read }: JobPorts): Promise<ShellEnd> {
  const { Bash, defineCommand, InMemoryFs } = await import("just-bash");
  let isOver = false;
  const fs = new InMemoryFs();
  for (const folder of [HOME, "/tmp"]) await fs.mkdir(folder, { recursive: true });
  for (const { path, sha256, isExecutable } of order.files) {
    if (sha256 === undefined) await fs.mkdir(`${HOME}/${path}`, { recursive: true });
    else
      fs.writeFileLazy(`${HOME}/${path}`, () => (isOver ? `${UNREAD} ${sha256}` : read(sha256)), {
        mode: isExecutable === true ? 0o755 : 0o644,
      });
  }
  const bash = new Bash({
    fs,
    cwd: HOME,
    env: { HOME },
    python: true,
    customCommands: [defineCommand("to-text", toTextCommand)],
  });
  const output = await bash.exec(order.command, { rawScript: true });
  isOver = true;
  return { ...outputOf(output), ...(await filesAfter(fs, order)) };
}

serveJob(run);
