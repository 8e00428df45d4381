/**
 * A model with recorded answers from a file of JSON lines: `{"key": …, "text": …, "usage"?:
 * {"tokensIn": …, "tokensOut": …}}`. An unknown key throws TRIAD_REPLAY_MISS. Streaming sends the
 * text word by word.
 */
import { readFileSync } from "node:fs";
import { TriadError } from "@triad/protocol";
import { z } from "zod";
import type { Model } from "../../model.ts";
import { answeringModel } from "../../models/answering-model.ts";

interface RecordedText {
  readonly text: string;
  readonly tokensIn: number;
  readonly tokensOut: number;
}

const count = z.number().int().min(0);
const lineSchema = z.object({
  key: z.string().min(1),
  text: z.string(),
  usage: z.object({ tokensIn: count.default(0), tokensOut: count.default(0) }).optional(),
});

/** @throws TriadError TRIAD_MODEL_UNKNOWN if the file is missing or a line is invalid */
export function replayModel(file: URL): Model {
  const answers = readAnswers(file);
  return answeringModel("replay", async ({ request, released, onText }, signal) => {
    signal.throwIfAborted();
    // `released` builds the request as an earlier release did, so that older recordings still
    // match.
    const answer = answers.get(request.key) ?? answers.get(released?.().key ?? request.key);
    if (answer === undefined)
      throw new TriadError(
        "TRIAD_REPLAY_MISS",
        `no recorded answer for the key "${request.key.slice(0, 128)}"`,
      );
    for (const word of answer.text.match(/\s*\S+\s*$|\s*\S+/g) ?? []) onText?.(word);
    return answer;
  });
}

/** Invalid UTF-8 is rejected, because its characters would change. A byte-order mark is dropped. */
function readUtf8File(file: URL): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    throw new TriadError(
      "TRIAD_MODEL_UNKNOWN",
      `the replay file ${file.pathname} cannot be read`,
      undefined,
      { cause },
    );
  }
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch (cause) {
    const message = `the replay file ${file.pathname} is not UTF-8: save it again as UTF-8`;
    throw new TriadError("TRIAD_MODEL_UNKNOWN", message, undefined, { cause });
  }
}

function readAnswers(file: URL): ReadonlyMap<string, RecordedText> {
  const text = readUtf8File(file);
  const answers = new Map<string, RecordedText>();
  for (const [index, line] of text.split("\n").entries()) {
    if (line.trim() === "") continue;
    const parsed = lineSchema.safeParse(parseLine(line));
    if (!parsed.success)
      throw new TriadError(
        "TRIAD_MODEL_UNKNOWN",
        `line ${index + 1} of the replay file ${file.pathname} must be JSON with \`key\` and \`text\``,
      );
    const { key, text: answer, usage } = parsed.data;
    answers.set(key, {
      text: answer,
      tokensIn: usage?.tokensIn ?? 0,
      tokensOut: usage?.tokensOut ?? 0,
    });
  }
  return answers;
}

function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    // Reported by the caller with its line number.
    return undefined;
  }
}
