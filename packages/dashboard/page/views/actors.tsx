/** Lists the actors, one page at a time, each with its current message, its queue and its next timer. */
import { type ActorList, type ActorRow, dueWords } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { whole } from "../format.ts";
import { now } from "../live.ts";
import { Columns } from "../parts/charts/columns.tsx";
import { ScrollBox } from "../parts/controls/scroll-box.tsx";
import { Empty } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useChanges } from "../parts/hooks/use-changes.ts";
import { Answered } from "../parts/questions/answered.tsx";
import { TaskStatus } from "../parts/values/status.tsx";
import { hrefs, withQuery } from "../route.ts";
import { useStore } from "../store.ts";

const READ_EVERY_MS = 2_000;

function Row({ of: actor }: { readonly of: ActorRow }) {
  const { name, key, space, running, queued, nextTimerAt } = actor;
  const moment = useStore(now);
  return (
    <tr>
      <th scope="row">
        <a href={hrefs.actor(actor)}>
          {name} <bdi>{key}</bdi>
        </a>
        {space && <span class="quiet"> in {space}</span>}
      </th>
      <td>
        {running === undefined ? (
          <span class="quiet">idle</span>
        ) : (
          <>
            <TaskStatus of={running} isShort /> {running.actor?.handler}
          </>
        )}
      </td>
      <td class="num">{whole(queued)}</td>
      <td>{nextTimerAt && dueWords(nextTimerAt, moment)}</td>
    </tr>
  );
}

/** With a key, the form opens that actor. Without one, it lists the actors of the name. */
function Search({ name }: { readonly name: string }) {
  const submit = (event: Event): void => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const read = (field: string): string => String(fields.get(field));
    const address = { name: read("name").trim(), key: read("key") };
    location.hash = address.name && address.key ? hrefs.actor(address) : hrefs.actors(address.name);
  };
  return (
    <form class="field-line" onSubmit={submit}>
      <input
        name="name"
        aria-label="Name"
        placeholder="Name"
        autocapitalize="off"
        defaultValue={name}
      />
      <input name="key" aria-label="Key" placeholder="Key" autocapitalize="off" />
      <button type="submit">Find</button>
    </form>
  );
}

export function ActorsView({ name }: { readonly name: string }) {
  const [after, setAfter] = useState("");
  const version = useChanges(({ actor }) => actor !== undefined, READ_EVERY_MS);
  const answer = useAnswer<ActorList>(withQuery("/v1/actors", { name, after }), version);
  return (
    <div class="stack is-tight">
      <h1>Actors</h1>
      <Search name={name} />
      <Answered answer={answer} what="the actors">
        {({ actors, next }) => (
          <>
            {actors.length === 0 ? (
              <Empty title={name === "" ? "No actors yet" : "No actors with this name"}>
                <p>
                  Declare one with <code>defineActor</code>. Its first message creates it.
                </p>
              </Empty>
            ) : (
              <ScrollBox label="Actors">
                <table>
                  <caption class="only-read">Actors, ordered by name and key</caption>
                  <Columns of={["Actor", "Now", "Queued|num", "Next timer"]} />
                  <tbody>
                    {actors.map((actor) => (
                      <Row key={actor.conversation} of={actor} />
                    ))}
                  </tbody>
                </table>
              </ScrollBox>
            )}
            {(next ?? after) === "" ? null : (
              <p>
                <button type="button" onClick={() => setAfter(next ?? "")}>
                  {next === undefined ? "First page" : "Next page"}
                </button>
              </p>
            )}
          </>
        )}
      </Answered>
    </div>
  );
}
