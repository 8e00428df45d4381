/**
 * Shows the context that a person needs to answer a question: the facts of its conversation, and
 * the latest messages.
 */
import type { ConversationView } from "@triad/protocol/words";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { plural } from "../../format.ts";
import { hrefs, withQuery } from "../../route.ts";
import { useAnswer } from "../hooks/use-answer.ts";
import { useChanges } from "../hooks/use-changes.ts";
import { Event } from "../tasks/transcript.tsx";
import { NamedValues } from "../values/named-values.tsx";
import { Answered } from "./answered.tsx";

const EVENTS_SHOWN = 20;
const READ_EVERY_MS = 1_000;

function Said({
  view: { conversation, facts, events, eventsLeftOut = 0, root, callers },
}: {
  readonly view: ConversationView;
}) {
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => box.current?.scrollTo(0, box.current.scrollHeight), [root]);
  return (
    <>
      {Object.keys(facts).length === 0 ? (
        <p class="quiet">The conversation has no facts.</p>
      ) : (
        <NamedValues of={facts} />
      )}
      <section
        ref={box}
        class="context-events"
        tabIndex={0}
        aria-label={`The latest events of ${conversation}`}
      >
        {eventsLeftOut === 0 ? null : (
          <a href={hrefs.conversation(conversation)}>{plural(eventsLeftOut, "earlier event")}</a>
        )}
        <ol class="transcript">
          {events.map(
            (event) =>
              event.type !== "ended" &&
              event.text !== "" && (
                <Event
                  key={event.seq}
                  event={event}
                  id={conversation}
                  caller={callers?.[event.seq]}
                />
              ),
          )}
        </ol>
      </section>
    </>
  );
}

export function QuestionContext({ conversation }: { readonly conversation: string }) {
  const version = useChanges(
    (row) => row.conversation === conversation,
    READ_EVERY_MS,
    conversation,
  );
  const path = withQuery(`/v1/conversations/${encodeURIComponent(conversation)}`, {
    last: EVENTS_SHOWN,
  });
  return (
    <Answered answer={useAnswer<ConversationView>(path, version)} what="the conversation">
      {(view) => <Said view={view} />}
    </Answered>
  );
}

/** For a list of questions. The conversation is read when somebody opens it. */
export function FoldedContext({ conversation }: { readonly conversation: string }) {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <details onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>Conversation and facts</summary>
      {isOpen ? <QuestionContext conversation={conversation} /> : null}
    </details>
  );
}
