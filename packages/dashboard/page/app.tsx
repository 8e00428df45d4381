/**
 * The frame around every view: name, navigation, connection state, and the token form if the
 * cluster asks for a token.
 */
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { lastChat } from "./chat/last-chat.ts";
import { tokenWanted } from "./cluster.ts";
import { clockTime, whole } from "./format.ts";
import { link, overview } from "./live.ts";
import { urgent } from "./open-questions.ts";
import { Loading } from "./parts/controls/states.tsx";
import { Account } from "./parts/frame/account.tsx";
import { Boundary } from "./parts/frame/boundary.tsx";
import { Logo } from "./parts/frame/logo.tsx";
import { Shortcuts } from "./parts/frame/shortcuts.tsx";
import { TabTitle } from "./parts/frame/tab-title.tsx";
import { TokenForm } from "./parts/frame/token-form.tsx";
import { reader, useMay, useSeesAll } from "./reader.ts";
import { hrefs, parseRoute, type Route } from "./route.ts";
import { useStore } from "./store.ts";
import { ActorView } from "./views/actor.tsx";
import { ActorsView } from "./views/actors.tsx";
import { AgentView } from "./views/agent.tsx";
import { AgentsView } from "./views/agents.tsx";
import { ClusterPage } from "./views/cluster.tsx";
import { CompareView } from "./views/compare.tsx";
import { ConversationView } from "./views/conversation.tsx";
import { ExperimentsView } from "./views/experiments.tsx";
import { HistoryView } from "./views/history.tsx";
import { InboxView } from "./views/inbox.tsx";
import { LogView } from "./views/log.tsx";
import { OverviewView } from "./views/overview.tsx";
import { SchedulesView } from "./views/schedules.tsx";
import { TasksView } from "./views/tasks.tsx";
import { TryView } from "./views/try.tsx";
import { UsageView } from "./views/usage.tsx";
import { UserView } from "./views/user.tsx";

interface Section {
  readonly name: string;
  /** After `g`, this key leads there. */
  readonly key: string;
  readonly href: string;
  readonly views: readonly Route["view"][];
}
const INBOX: Section = { name: "Inbox", key: "i", href: hrefs.inbox(), views: ["inbox"] };
const AGENTS: Section = {
  name: "Agents",
  key: "a",
  href: hrefs.agents,
  views: ["agents", "agent"],
};
const HISTORY: Section = {
  name: "History",
  key: "h",
  href: hrefs.history,
  views: ["history", "log"],
};
const CLUSTER: Section = { name: "Cluster", key: "c", href: hrefs.cluster, views: ["cluster"] };
const TRY: Section = { name: "Try", key: "y", href: hrefs.try(), views: ["try", "compare"] };
const SECTIONS: readonly Section[] = [
  { name: "Overview", key: "o", href: hrefs.overview, views: ["overview"] },
  INBOX,
  { name: "Tasks", key: "t", href: hrefs.tasks(), views: ["tasks", "conversation", "user"] },
  { name: "Actors", key: "r", href: hrefs.actors(), views: ["actors", "actor"] },
  { name: "Schedules", key: "s", href: hrefs.schedules, views: ["schedules"] },
  AGENTS,
  { name: "Usage", key: "u", href: hrefs.usage(), views: ["usage"] },
  CLUSTER,
  HISTORY,
  TRY,
];

function OpenQuestionCount() {
  const total = useStore(urgent, (list) => list.total);
  return total === 0 ? null : <span class="count">{whole(total)}</span>;
}

/** Says that the team does not load. The overview and the cluster view list that as a fault. */
function LoadError({ route }: { readonly route: Route }) {
  const error = useStore(overview, (view) => view?.cluster.loadError);
  if (error === undefined || route.view === "overview" || route.view === "cluster") return null;
  return (
    <p class="tone-bad" role="alert">
      Tasks wait, because the team does not load: {error}
    </p>
  );
}

function NoAccess() {
  return (
    <section class="empty">
      <h1>No access</h1>
      <p>
        You may not see this page. <a href={hrefs.overview}>Go to the overview</a>.
      </p>
    </section>
  );
}

function useRoute(): Route {
  const [firstHash] = useState(location.hash);
  const [route, setRoute] = useState(() => parseRoute(firstHash));
  useEffect(() => {
    const read = (): void => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", read);
    // This runs after the first paint, and the address may have changed since.
    if (location.hash !== firstHash) read();
    return () => removeEventListener("hashchange", read);
  }, [firstHash]);
  return route;
}

function getTitle(route: Route): string {
  if (route.view === "conversation") return route.id;
  if (route.view === "agent") return route.name;
  if (route.view === "actor") return `${route.name} ${route.key}`;
  if (route.view === "user") return route.user;
  if (route.view === "log") return `Log of ${route.id}`;
  if (route.view === "experiments") return "Experiments";
  return SECTIONS.find(({ views }) => views.includes(route.view))?.name ?? "Page not found";
}

function Connection() {
  const state = useStore(link);
  if (state.state === "live") {
    return (
      <p class="connection is-live">
        <span class="dot" aria-hidden="true" />
        <span>
          live<span class="only-wide">, from {state.coordinator}</span>
        </span>
      </p>
    );
  }
  const description =
    state.state === "connecting"
      ? "connecting …"
      : state.dataAt === undefined
        ? "reconnecting …"
        : `reconnecting, data from ${clockTime(state.dataAt)}`;
  return (
    <p class="connection is-lost" role="status">
      <span class="dot" aria-hidden="true" /> {description}
    </p>
  );
}

function renderView(route: Route): ComponentChildren {
  switch (route.view) {
    case "overview":
      return <OverviewView />;
    case "tasks":
      return (
        <TasksView
          status={route.status}
          agent={route.agent}
          q={route.q}
          since={route.since}
          refused={route.refused}
          low={route.low}
          failedCall={route.failedCall}
          order={route.order}
          subagents={route.subagents}
        />
      );
    case "conversation":
      return (
        <ConversationView
          key={route.id}
          id={route.id}
          task={route.task}
          step={route.step}
          call={route.call}
          run={route.run}
        />
      );
    case "user":
      return (
        <UserView key={`${route.space} ${route.user}`} user={route.user} space={route.space} />
      );
    case "actors":
      return <ActorsView key={route.name} name={route.name} />;
    case "actor":
      return <ActorView key={hrefs.actor(route)} address={route} />;
    case "agents":
      return <AgentsView />;
    case "agent":
      return <AgentView key={route.name} name={route.name} />;
    case "try":
      return <TryView conversation={route.conversation} task={route.task} step={route.step} />;
    case "compare":
      return (
        <CompareView
          key={`${route.task} ${route.step}`}
          task={route.task}
          step={route.step}
          tried={route.tried}
        />
      );
    case "inbox":
      return <InboxView agent={route.agent} />;
    case "usage":
      return <UsageView days={route.days} agent={route.agent} model={route.model} />;
    case "cluster":
      return <ClusterPage />;
    case "schedules":
      return <SchedulesView />;
    case "history":
      return <HistoryView />;
    case "log":
      return <LogView id={route.id} />;
    case "experiments":
      return <ExperimentsView />;
    default:
      return (
        <section class="empty">
          <h1>Page not found</h1>
          <p>
            There is no page at <code>{route.path}</code>.{" "}
            <a href={hrefs.overview}>Go to the overview</a>.
          </p>
        </section>
      );
  }
}

export function App() {
  const route = useRoute();
  const signInReason = useStore(tokenWanted);
  const cluster = useStore(overview, (view) => view?.cluster.team ?? view?.cluster.cluster);
  const isUserLoaded = useStore(reader, (one) => one !== undefined);
  const forbiddenSections = [
    ...(useSeesAll() ? [] : [AGENTS, CLUSTER, HISTORY]),
    ...(useMay("submit") ? [] : [TRY]),
  ];
  const chat = useStore(lastChat);
  const sections = SECTIONS.filter((section) => !forbiddenSections.includes(section)).map(
    (section) => (section === TRY ? { ...TRY, href: hrefs.try(chat) } : section),
  );
  const isAllowed = !forbiddenSections.some(({ views }) => views.includes(route.view));
  const main = useRef<HTMLElement>(null);
  const identity =
    route.view === "conversation" ? route.id : route.view === "agent" ? route.name : "";
  const isFirstRender = useRef(true);
  useLayoutEffect(() => {
    // Treat another view like a new page: scroll to the top and move the keyboard focus there,
    // unless the view has placed it.
    if (!isFirstRender.current && !main.current?.contains(document.activeElement))
      main.current?.focus({ preventScroll: true });
    isFirstRender.current = false;
    scrollTo(0, 0);
  }, [route.view, identity]);
  const skip = (event: Event): void => {
    event.preventDefault();
    main.current?.focus();
  };
  return (
    <>
      <TabTitle title={getTitle(route)} />
      <header class="top">
        <a class="skip" href={location.hash || "#/"} onClick={skip}>
          Skip to the content
        </a>
        <a class="brand" href={hrefs.overview}>
          <Logo />
          <span>Triad</span>
          {cluster === undefined ? null : <span class="cluster-name only-wide">{cluster}</span>}
        </a>
        <nav aria-label="Views">
          {sections.map(({ name, href, views }) => {
            const isHere = views.includes(route.view);
            return (
              <a
                key={name}
                href={href}
                class={isHere ? "is-here" : ""}
                aria-current={isHere ? "page" : undefined}
              >
                {name}
                {name === INBOX.name ? <OpenQuestionCount /> : null}
              </a>
            );
          })}
        </nav>
        <Connection />
        <Shortcuts sections={sections} />
        <Account />
      </header>
      <main ref={main} tabIndex={-1}>
        <LoadError route={route} />
        {signInReason !== undefined ? (
          <TokenForm why={signInReason} />
        ) : isUserLoaded || route.view === "experiments" ? (
          <Boundary key={`${route.view} ${identity}`}>
            {isAllowed ? renderView(route) : <NoAccess />}
          </Boundary>
        ) : (
          <Loading what="the cluster" />
        )}
      </main>
    </>
  );
}
