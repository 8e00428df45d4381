/**
 * Shows the progress of a long operation on stderr: a live list on a terminal, plain lines in a
 * pipe.
 */
import { note } from "./output.ts";

export type Say = (line: string) => void;

/** Runs `work` under `title` and shows its latest message. The caller handles and prints errors. */
export async function withProgress<T>(title: string, work: (say: Say) => Promise<T>): Promise<T> {
  return process.stderr.isTTY ? onTerminal(title, work) : inPipe(title, work);
}

async function inPipe<T>(title: string, work: (say: Say) => Promise<T>): Promise<T> {
  note(title);
  let last = "";
  return work((line) => {
    if (line !== last) note(`  ${line}`);
    last = line;
  });
}

async function onTerminal<T>(title: string, work: (say: Say) => Promise<T>): Promise<T> {
  const { Listr, ListrLogger, ProcessOutput } = await import("listr2");
  const logger = new ListrLogger({
    processOutput: new ProcessOutput(process.stderr, process.stderr),
  });
  let result: { readonly value: T } | undefined;
  const list = new Listr(
    [
      {
        title,
        task: async (_, task) => {
          result = {
            value: await work((line) => {
              task.output = line;
            }),
          };
        },
      },
    ],
    { rendererOptions: { logger, showErrorMessage: false }, registerSignalListeners: false },
  );
  await list.run();
  if (result === undefined) throw new Error("the list ended without its task");
  return result.value;
}

const LINE_MS = 5_000;

/** For progress that is printed line by line. Short work prints nothing. */
export function throttleProgress(say: Say): Say {
  let lastMs = performance.now();
  return (line) => {
    if (performance.now() - lastMs < LINE_MS) return;
    lastMs = performance.now();
    say(line);
  };
}
