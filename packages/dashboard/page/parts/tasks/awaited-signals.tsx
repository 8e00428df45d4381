/** Shows the signals for which a task waits, and why the latest one did not end the wait. */
import type { AwaitedSignal } from "@triad/protocol/words";
import { dateTime } from "../../format.ts";

export function AwaitedSignals({ waits }: { readonly waits: readonly AwaitedSignal[] }) {
  return (
    <span class="quiet goes-on">
      {waits.map(({ name, until, misfit }, index) => (
        <span key={`${index} ${name}`}>
          {index === 0 ? "waits" : ", and"} for the signal <code dir="auto">{name}</code>
          {until === undefined ? null : (
            <>
              {" until "}
              <time dateTime={until}>{dateTime(until)}</time>
            </>
          )}
          {misfit === undefined ? null : (
            <span class="tone-warn">
              {" "}
              (the latest one did not fit: <bdi>{misfit}</bdi>)
            </span>
          )}
        </span>
      ))}
    </span>
  );
}
