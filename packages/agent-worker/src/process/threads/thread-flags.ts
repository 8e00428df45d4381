/**
 * Node's flags for the step threads. Threads inherit the flags of their process, and with
 * `node --import FILE --input-type=module -e PROGRAM` they would fail: Node accepts `--input-type`
 * only for a program on the command line. So in such a process they get only the flags that decide
 * what is loaded.
 */
const LOADING = [
  "--import",
  "--require",
  "-r",
  "--conditions",
  "-C",
  "--loader",
  "--experimental-loader",
];

/** Undefined: the threads inherit all flags. */
export function threadFlags(ofProcess: readonly string[]): string[] | undefined {
  if (!ofProcess.some((flag) => flag.startsWith("--input-type"))) return undefined;
  return ofProcess.flatMap((flag, index) => {
    if (LOADING.includes(flag)) return [flag, ofProcess[index + 1] ?? ""];
    return LOADING.some((name) => flag.startsWith(`${name}=`)) ? [flag] : [];
  });
}
