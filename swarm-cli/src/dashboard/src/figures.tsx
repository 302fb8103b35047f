import { useBackups } from "./backups";
import { Link } from "./parts";
import { stateOf, useProxy } from "./sites";
import { isTroubled, isUp, wordOfState } from "./state-report";
import { useStates } from "./states";
import { nodeName, swarm } from "./swarm";
import { ago } from "./words";

const BACKUP_REFRESH_MS = 10_000;

interface Props {
  name: string;
  page: string;
  value: string;
  note: string;
  bad?: boolean;
  warn?: boolean;
}

/** The few numbers that say whether all is well. Each links to its page. */
export function Figures() {
  return (
    <ul class="health">
      <Objects name="Projects" page="stacks" normal="running" />
      <Sites />
      <LastBackup />
      <Objects name="Services" page="services" normal="running" />
      <Objects name="Nodes" page="nodes" normal="ready" />
      <Managers />
    </ul>
  );
}

function Figure({ name, page, value, note, bad, warn }: Props) {
  return (
    <li class={bad ? "bad" : warn ? "warn" : ""}>
      <Link to={page}>
        <span class="name">{name}</span>
        <b>{value}</b>
        <span class="dim">{note}</span>
      </Link>
    </li>
  );
}

/** A figure that is loading, or that cannot be read, must not look normal. */
function Unknown({ name, page, error }: { name: string; page: string; error?: string }) {
  return <Figure name={name} page={page} value="–" note={error ? "unknown" : "loading…"} warn={!!error} />;
}

/** Counts the states other than `normal`, such as "1 down, 2 stopped". */
function exceptions(states: string[], normal: string): string {
  return [...new Set(states)]
    .filter((state) => state !== normal)
    .map((state) => `${states.filter((each) => each === state).length} ${state.replace("-", " ")}`)
    .join(", ");
}

/** Counts the objects that are up, and names the states other than `normal`. */
function Objects(props: { name: string; page: "stacks" | "services" | "nodes"; normal: string }) {
  const { name, page, normal } = props;
  const states = useStates();
  if (!states.report) return <Unknown name={name} page={page} error={states.error} />;
  const objects = [...states[page].values()];
  const troubled = objects.filter(isTroubled);
  return (
    <Figure
      name={name}
      page={page}
      value={`${objects.filter(isUp).length}/${objects.length}`}
      note={exceptions(objects.map(wordOfState), normal) || (objects.length > 0 ? `all ${normal}` : "none")}
      bad={troubled.some((each) => each.State === "down")}
      warn={troubled.length > 0}
    />
  );
}

function Sites() {
  const { value, error } = useProxy();
  if (!value) return <Unknown name="Sites" page="domains" error={error} />;
  const states = (value.Domains ?? []).map((domain) => (value.Settings ? stateOf(domain) : "failed"));
  const serving = states.filter((state) => state === "serving").length;
  return (
    <Figure
      name="Sites"
      page="domains"
      value={`${serving}/${states.length}`}
      note={exceptions(states, "serving") || (serving > 0 ? "all served" : "none")}
      bad={states.includes("failed")}
      warn={serving < states.length}
    />
  );
}

function LastBackup() {
  const { value, error } = useBackups(BACKUP_REFRESH_MS);
  if (!value) return <Unknown name="Last backup" page="backups" error={error} />;
  const { Settings, Backups: [last] = [], Operation, NotCovered = [] } = value;
  const failed = (Operation?.Kind === "backup" && Operation.Phase === "failed") || !!last?.FailedVolumes;
  const coverage = NotCovered.length > 0 ? "some data is left out" : "complete";
  return (
    <Figure
      name="Last backup"
      page="backups"
      value={last ? ago(Date.parse(last.TakenAt)) : "none"}
      note={!Settings ? "not enabled" : failed ? "the last run failed" : last ? coverage : ""}
      bad={failed}
      warn={!last}
    />
  );
}

function Managers() {
  const managers = [...swarm.nodes.values()].filter((node) => node.ManagerStatus);
  const reachable = managers.filter((node) => node.ManagerStatus?.Reachability === "reachable").length;
  const quorum = Math.floor(managers.length / 2) + 1;
  const leader = managers.find((node) => node.ManagerStatus?.Leader);
  return (
    <Figure
      name="Managers"
      page="nodes"
      value={`${reachable}/${managers.length}`}
      note={
        reachable < quorum
          ? `no quorum: ${quorum} required`
          : `leader: ${leader ? nodeName(leader.ID) : "none"}, fault tolerance: ${reachable - quorum || "none"}`
      }
      bad={reachable < quorum}
      warn={reachable < managers.length}
    />
  );
}
