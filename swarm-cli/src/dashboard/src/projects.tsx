import { get } from "./api";
import { type Domain, Site } from "./sites";
import { type Fetched, useFetched } from "./fetched";
import { matching } from "./filter";
import { Empty, Link } from "./parts";
import { StatePill } from "./state-pill";
import { isTroubled, problemsOf, troubledFirst } from "./state-report";
import { useStates } from "./states";
import { swarm } from "./swarm";
import type { Service } from "./types";
import { ago, alphabetic, byName, count, stackOf } from "./words";

/** An element of the response of GET /stacks. Empty fields are omitted. */
export interface Project {
  Name: string;
  /** Set by this page, once the leader has reported the other fields. */
  summarized?: boolean;
  Sites?: Domain[];
  DeployedAt?: string;
  DeployState?: string;
  Rollback?: boolean;
  Volumes?: number;
  BackedUpAt?: string;
  BackupFailed?: boolean;
  UnsavedData?: boolean;
}

const REFRESH_MS = 3_000;
const SITES_MAX = 4;

export const servicesOf = (stack: string): Service[] =>
  [...swarm.services.values()].filter((each) => stackOf(each.Spec.Labels) === stack).sort(byName);

/** Lists the projects, the troubled ones first. Without the leader's summary, each has only a name. */
export function useProjects(): Fetched<Project[]> & { value: Project[] } {
  const { value = [], error } = useFetched("", () => get<Project[]>("stacks"), REFRESH_MS);
  const { stacks } = useStates();
  const summaries = new Map(value.map((project) => [project.Name, { ...project, summarized: true }]));
  const names = new Set([...swarm.services.values()].map((each) => stackOf(each.Spec.Labels)));
  names.delete("");
  const projects = [...names]
    .map((Name) => summaries.get(Name) ?? { Name })
    .sort((a, b) => troubledFirst(stacks.get(a.Name), stacks.get(b.Name)) || alphabetic(a.Name, b.Name));
  return { value: projects, error };
}

function DeployAge({ of }: { of: Project }) {
  if (!of.DeployedAt) return <span class="dim">{of.summarized && "not recorded"}</span>;
  const outcome = of.DeployState === "succeeded" ? "" : of.DeployState?.replaceAll("-", " ");
  const note = [of.Rollback && "rollback", outcome].filter(Boolean).join(" ");
  return (
    <span class={of.DeployState === "failed" || of.DeployState === "rolled-back" ? "bad-text" : ""}>
      {ago(Date.parse(of.DeployedAt))}
      {note && `, ${note}`}
    </span>
  );
}

export function BackupAge({ of }: { of: Project }) {
  if (!of.Volumes) return <span class="dim">{of.summarized && "no data in backups"}</span>;
  const tone = of.BackupFailed || !of.BackedUpAt ? "bad-text" : of.UnsavedData ? "warn-text" : "";
  return (
    <Link to="backups" class={tone}>
      {of.BackedUpAt ? ago(Date.parse(of.BackedUpAt)) : "a volume has none"}
      {of.BackupFailed && ", last attempt failed"}
      {of.UnsavedData && ", some data is left out"}
    </Link>
  );
}

export function ProjectCards({ of, text = "" }: { of: Project[]; text?: string }) {
  const card = (project: Project) => <Card key={project.Name} of={project} />;
  const found = matching(of, card, { text, keywords: ({ Sites = [] }) => Sites.map((site) => site.Name) });
  if (of.length > 0 && found.length === 0) return <Empty title="No matching projects." />;
  return (
    <ul class="projects" aria-label="Projects">
      {found.map(card)}
    </ul>
  );
}

function Card({ of }: { of: Project }) {
  const { Name, Sites = [] } = of;
  const states = useStates();
  const state = states.stacks.get(Name);
  const reasons = [...(state?.Reasons ?? []), ...problemsOf(states, state).map((each) => each.Problem.Summary)];
  return (
    <li class={`project ${state?.State ?? ""}`}>
      <header>
        <Link to={`stacks/${encodeURIComponent(Name)}`}>{Name}</Link>
        <StatePill of={state} />
      </header>
      <p class={isTroubled(state) ? "why warn-text" : "why"}>
        {reasons[0] ?? count(servicesOf(Name).length, "service")}
        {reasons.length > 1 && ` (and ${count(reasons.length - 1, "more problem")})`}
      </p>
      <div class="sites">
        {Sites.slice(0, SITES_MAX).map((site) => (
          <Site key={site.Name} of={site} />
        ))}
        {Sites.length > SITES_MAX && <Link to="domains">{Sites.length - SITES_MAX} more sites</Link>}
      </div>
      <dl>
        <div>
          <dt>Last deploy</dt>
          <dd>
            <DeployAge of={of} />
          </dd>
        </div>
        <div>
          <dt>Last backup</dt>
          <dd>
            <BackupAge of={of} />
          </dd>
        </div>
      </dl>
    </li>
  );
}
