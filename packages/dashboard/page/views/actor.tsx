/** Shows one actor: its state, its queue and its timers. */
import { labelInput, summarizeJson } from "@triad/protocol/internal";
import { type ActorView as Actor, formatKeyInPath, type TaskRow } from "@triad/protocol/words";
import { plural } from "../format.ts";
import { Columns } from "../parts/charts/columns.tsx";
import { ScrollBox } from "../parts/controls/scroll-box.tsx";
import { Empty } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useChanges } from "../parts/hooks/use-changes.ts";
import { Answered } from "../parts/questions/answered.tsx";
import { Timers } from "../parts/tasks/timers.tsx";
import { Ago } from "../parts/values/ago.tsx";
import { JsonValue } from "../parts/values/json-value.tsx";
import { TaskStatus } from "../parts/values/status.tsx";
import { type ActorAddress, hrefs, withQuery } from "../route.ts";

const READ_EVERY_MS = 1_000;

function State({ state }: Pick<Actor, "state">) {
  const fields = Object.entries(state ?? {});
  return (
    <section aria-labelledby="state">
      <h2 id="state">State</h2>
      {fields.length === 0 ? (
        <Empty title="Nothing is stored" />
      ) : (
        <ScrollBox label="State">
          <table>
            <caption class="only-read">The fields of the actor's state</caption>
            <Columns of={["Field", "Value"]} />
            <tbody>
              {fields.map(([field, value]) => (
                <tr key={field}>
                  <th scope="row">{field}</th>
                  <td>
                    <JsonValue value={value ?? "null"} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </ScrollBox>
      )}
    </section>
  );
}

function Message({ of: task }: { readonly of: TaskRow }) {
  return (
    <li class="task-line">
      <TaskStatus of={task} isShort />
      <div class="task-line-text">
        <p dir="auto">
          <a href={hrefs.conversation(task.conversation, task.task)}>
            {summarizeJson(labelInput(task)) || "(empty)"}
          </a>
        </p>
        <p class="quiet">
          sent <Ago at={task.openedAt} />
        </p>
      </div>
    </li>
  );
}

function Queue({ of: { running, queue, queued } }: { readonly of: Actor }) {
  const messages = running === undefined ? queue : [running, ...queue];
  return (
    <section aria-labelledby="queue">
      <h2 id="queue">Queue</h2>
      {messages.length === 0 ? <Empty title="No message is in the queue" /> : null}
      <ol class="task-lines">
        {messages.map((task) => (
          <Message key={task.task} of={task} />
        ))}
      </ol>
      {queued > queue.length && (
        <p class="quiet">and {plural(queued - queue.length, "more message")}</p>
      )}
    </section>
  );
}

export function ActorView({ address }: { readonly address: Required<ActorAddress> }) {
  const { name, key, space } = address;
  const concerns = ({ actor }: TaskRow): boolean => actor?.name === name && actor.key === key;
  const path = `/v1/actors/${encodeURIComponent(name)}/${formatKeyInPath(key)}`;
  const answer = useAnswer<Actor>(withQuery(path, { space }), useChanges(concerns, READ_EVERY_MS));
  const conversation = answer.value?.conversation;
  return (
    <div class="stack">
      <header class="view-head">
        <h1 class="two-lines">
          {name} <bdi>{key}</bdi>
        </h1>
        <p class="badges">
          <span class="quiet">Actor{space && ` in the tenant ${space}`}</span>
          {conversation && <a href={hrefs.conversation(conversation)}>All its messages</a>}
        </p>
      </header>
      <Answered answer={answer} what="the actor">
        {(actor) => (
          <>
            <State state={actor.state} />
            <Queue of={actor} />
            <Timers of={actor.timers} />
          </>
        )}
      </Answered>
    </div>
  );
}
