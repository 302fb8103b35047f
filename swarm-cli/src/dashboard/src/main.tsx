import { render } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { signOut } from "./api";
import { Backups } from "./backups";
import { Dialog } from "./dialog";
import { DomainPage, Domains } from "./domains";
import { Icon } from "./icons";
import { NodePage, Nodes } from "./nodes";
import { Events } from "./events";
import { Networks, StoredObjects } from "./others";
import { Overview } from "./overview";
import { Empty, useRoute, useSwarm } from "./parts";
import { Problems } from "./problems";
import { useSilence } from "./pulse";
import { restorePage } from "./route";
import { ServicePage, Services } from "./services";
import { StackPage, Stacks } from "./stacks";
import { connect } from "./swarm";
import { Volumes } from "./volumes";

const VIEWS: [string, string][] = [
  ["", "Overview"],
  ["stacks", "Projects"],
  ["domains", "Domains"],
  ["backups", "Backups"],
  ["services", "Services"],
  ["nodes", "Nodes"],
  ["volumes", "Volumes"],
  ["networks", "Networks"],
  ["secrets", "Secrets"],
  ["configs", "Configs"],
  ["events", "Events"],
];

/** The views whose objects have pages of their own. */
const WITH_OBJECTS = ["services", "nodes", "stacks", "domains"];

function View({ route: [view = "", id, tab] }: { route: string[] }) {
  if (id && !WITH_OBJECTS.includes(view)) return <Empty title="Page not found." />;
  switch (view) {
    case "":
      return <Overview />;
    case "services":
      return id ? <ServicePage key={id} id={id} tab={tab} /> : <Services />;
    case "nodes":
      return id ? <NodePage key={id} id={id} /> : <Nodes />;
    case "stacks":
      return id ? <StackPage key={id} stack={id} tab={tab} /> : <Stacks />;
    case "networks":
      return <Networks />;
    case "domains":
      return id ? <DomainPage key={id} name={id} /> : <Domains />;
    case "backups":
      return <Backups />;
    case "volumes":
      return <Volumes />;
    case "secrets":
    case "configs":
      return <StoredObjects key={view} kind={view} />;
    case "events":
      return <Events />;
    default:
      return <Empty title="Page not found." />;
  }
}

function App() {
  const { connection, loaded, info, caller } = useSwarm();
  const route = useRoute();
  const main = useRef<HTMLElement>(null);
  const place = route.slice(0, 2).join("/");
  const first = useRef(true);
  const [menu, setMenu] = useState(false);
  useEffect(() => {
    const title = VIEWS.find(([view]) => view === (route[0] ?? ""))?.[1] ?? "Swarm";
    document.title = `${title} · Swarm`;
    if (first.current) {
      first.current = false;
      return;
    }
    // Another page, as far as people are concerned: it begins at its top, for the keyboard too.
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [place]);
  const silence = useSilence();
  const state = connection.state === "live" && silence !== undefined ? "lost" : connection.state;
  return (
    <>
      <a class="skip" href="#main" onClick={(event) => (event.preventDefault(), main.current?.focus())}>
        Skip to content
      </a>
      <header class={menu ? "top open" : "top"}>
        <a href="#/" class="brand">
          <img src="/icon.svg" alt="" width="22" height="22" />
          Swarm
        </a>
        <button class="menu" aria-expanded={menu} onClick={() => setMenu(!menu)}>
          Menu
        </button>
        <nav aria-label="Views" onClick={() => setMenu(false)}>
          {VIEWS.map(([view, title]) => (
            <a
              key={view}
              href={`#/${view}`}
              aria-current={(route[0] ?? "") === view ? "page" : undefined}
            >
              <Icon view={view} />
              {title}
            </a>
          ))}
        </nav>
        <span class={`connection ${state}`} role="status">
          {state === "live"
            ? `connected to ${info.Name ?? "the daemon"}`
            : state === "lost"
              ? "reconnecting…"
              : "connecting…"}
        </span>
        {loaded && caller.Role !== "admin" && (
          <span class="tag">
            {caller.Name}:{" "}
            {caller.Role === "viewer" ? "read-only" : `deployer of ${caller.Stacks?.join(", ")}`}
          </span>
        )}
        <button class="quiet" onClick={() => void signOut().finally(() => location.reload())}>
          Sign out
        </button>
      </header>
      {state === "lost" && (
        <p class="notice" role="alert">
          {loaded ? "Showing the last known state. " : ""}
          {connection.state === "lost" ? connection.why : silence}
        </p>
      )}
      <main ref={main} id="main" tabIndex={-1}>
        {loaded ? (
          <View route={route} />
        ) : state === "lost" ? (
          <>
            <Problems />
            <Empty title="Cannot load the swarm's state.">Retrying automatically.</Empty>
          </>
        ) : (
          <p class="loading">Loading…</p>
        )}
      </main>
      <Dialog />
    </>
  );
}

restorePage();
const root = document.getElementById("app")!;
root.replaceChildren();
render(<App />, root);
connect();
