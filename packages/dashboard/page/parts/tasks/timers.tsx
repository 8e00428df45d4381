/** Lists the timers of an actor or a conversation. */
import { dueWords, type TimerView } from "@triad/protocol/words";
import { dateTime, duration } from "../../format.ts";
import { now } from "../../live.ts";
import { useStore } from "../../store.ts";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { Empty } from "../controls/states.tsx";
import { JsonValue } from "../values/json-value.tsx";

function Timer({ of: { name, at, everyMs, handler, input } }: { readonly of: TimerView }) {
  const moment = useStore(now);
  return (
    <tr>
      <th scope="row" dir="auto">
        {name}
      </th>
      <td>
        <time dateTime={at} title={dateTime(at)}>
          {dueWords(at, moment)}
        </time>
        {everyMs && `, then every ${duration(everyMs)}`}
      </td>
      <td>
        {handler} {input === undefined ? null : <JsonValue value={input ?? "null"} />}
      </td>
    </tr>
  );
}

export function Timers({ of: timers }: { readonly of: readonly TimerView[] }) {
  return (
    <section aria-labelledby="timers">
      <h2 id="timers">Timers</h2>
      {timers.length === 0 ? (
        <Empty title="No timer is set" />
      ) : (
        <ScrollBox label="Timers">
          <table>
            <caption class="only-read">Timers, the earliest first</caption>
            <Columns of={["Timer", "Due", "Message"]} />
            <tbody>
              {timers.map((timer) => (
                <Timer key={timer.name} of={timer} />
              ))}
            </tbody>
          </table>
        </ScrollBox>
      )}
    </section>
  );
}
