/** Shows the end of a process's log, the newest line first. */
import { type Json, type LogView as Log, parsedJson, textOf } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { exactTime } from "../format.ts";
import { Empty } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { Answered } from "../parts/questions/answered.tsx";
import { Shape } from "../parts/values/status.tsx";

interface Line {
  readonly at: string;
  readonly tone: "off" | "warn" | "bad";
  readonly text: string;
  readonly fields: string;
}

/** By log level, as pino's number or as a name. */
const TONES: Readonly<Record<string, Line["tone"]>> = {
  40: "warn",
  warn: "warn",
  50: "bad",
  error: "bad",
  60: "bad",
  fatal: "bad",
};

/** Parses a line. One that the logger did not write is usually the output of a crash. */
function parseLine(text: string): Line {
  const {
    msg,
    time,
    level,
    pid: _pid,
    hostname: _host,
    ...rest
  } = (parsedJson(text) ?? {}) as Readonly<Record<string, Json>>;
  if (msg === undefined) return { at: "", tone: "warn", text, fields: "" };
  const at = typeof time === "string" || typeof time === "number" ? exactTime(time) : "";
  const fields = Object.entries(rest)
    .map(([name, value]) => `${name}=${textOf(value)}`)
    .join(" ");
  return { at, tone: TONES[textOf(level ?? "")] ?? "off", text: textOf(msg), fields };
}

export function LogView({ id }: { readonly id: string }) {
  const answer = useAnswer<Log>(`/v1/logs/${encodeURIComponent(id)}`);
  const [onlyProblems, setOnlyProblems] = useState(false);
  const lines = (answer.value?.lines ?? [])
    .map(parseLine)
    .filter(({ tone }) => !onlyProblems || tone !== "off");
  return (
    <div class="stack is-tight">
      <div class="filters">
        <h1>Log of {id}</h1>
        <label class="switch">
          <input
            type="checkbox"
            checked={onlyProblems}
            onChange={() => setOnlyProblems(!onlyProblems)}
          />{" "}
          Only warnings and errors
        </label>
        <button type="button" onClick={answer.again}>
          Read again
        </button>
      </div>
      <Answered answer={answer} what="the log">
        {({ file }) => (
          <>
            <p class="quiet">
              The end of <code>{file}</code>, the newest line first.
            </p>
            {lines.length === 0 ? (
              <Empty title="No lines" />
            ) : (
              <ol class="card entries">
                {lines.toReversed().map(({ at, tone, text, fields }, i) => (
                  <li key={i}>
                    <span class="quiet">{at}</span>
                    <p>
                      <Shape tone={tone} /> {text} <code class="quiet">{fields}</code>
                    </p>
                  </li>
                ))}
              </ol>
            )}
          </>
        )}
      </Answered>
    </div>
  );
}
