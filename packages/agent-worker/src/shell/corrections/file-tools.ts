/**
 * Makes just-bash's tools that copy, move, remove, unpack and run files behave like the real ones.
 */
import { type Correction, fail, resolvePath } from "../tool-run.ts";

/** A file that goes to `folder/` must not become a file of that name. */
const correctTarget: Correction = async (args, run) => {
  const { fs } = run.context;
  const [source = "", target = ""] = args.filter((arg) => !arg.startsWith("-")).slice(-2);
  const [from, to] = [resolvePath(run, source), resolvePath(run, target)];
  const isFolder = async (path: string): Promise<boolean> =>
    (await fs.exists(path)) && (await fs.stat(path)).isDirectory;
  if (args.includes("")) return fail(run, "cannot stat '': No such file or directory");
  if (target.endsWith("/") && !(await isFolder(to)) && !(await isFolder(from)))
    return fail(run, `cannot create '${target}': Not a directory`);
  if (target !== "" && from === to)
    return fail(run, `'${source}' and '${target}' are the same file`);
  return run.runOriginal(args);
};

/**
 * The `cp` of just-bash has neither `-a` nor `-f`. So `-a` becomes `-rp`, and `-f` becomes `-p`
 * (preserve) as a placeholder, because removing the letter could leave a bare `-`.
 */
const correctCp: Correction = (args, run) =>
  correctTarget(
    args.map((arg) => (/^-[a-zA-Z]+$/.test(arg) ? arg.replace("a", "rp").replace("f", "p") : arg)),
    run,
  );

/** Without `-p`, unpacked files lose the right to execute. */
const correctTar: Correction = (args, run) =>
  run.runOriginal(args.map((arg, i) => (i === 0 ? arg.replace(/^-?[zjvf]*x/, "$&p") : arg)));

/**
 * just-bash's `rm` would remove the working folder if given `.` or an empty name, such as that of
 * an unset variable.
 */
const correctRm: Correction = async (args, run) => {
  const dots = args.filter((arg) => /(?:^|\/)\.\.?\/*$/.test(arg));
  const result = await run.runOriginal(args.filter((arg) => arg !== "" && !dots.includes(arg)));
  return dots.length === 0 ? result : fail(run, "refusing to remove '.' or '..' directory");
};

/** just-bash's `bash` would treat a `--help` meant for the script as its own option. */
const correctBash: Correction = async (args, run) => {
  const [script = "-", ...rest] = args;
  if (script.startsWith("-") || !rest.includes("--help")) return run.runOriginal(args);
  const words = rest.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
  const source = await run.context.fs.readFile(resolvePath(run, script));
  return run.runOriginal(["-c", `_script() { ${source}\n}; _script ${words}`, script]);
};

export const FILE_CORRECTIONS: Readonly<Record<string, Correction>> = {
  bash: correctBash,
  cp: correctCp,
  mv: correctTarget,
  rm: correctRm,
  sh: correctBash,
  tar: correctTar,
};
