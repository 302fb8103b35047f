import { get } from "./api";
import { type Domain, Site } from "./sites";
import { type Fetched, useFetched } from "./fetched";
import { matching } from "./filter";
import { Empty, Link, State } from "./parts";
import { swarm } from "./swarm";
import type { Service } from "./types";
import { ago, alphabetic, byName, count, type Look, stackOf } from "./words";

/** An element of the response of GET /stacks. Empty fields are omitted. */
export interface Project {
  Name: string;
  /** Absent until the leader has reported it. */
  State?: string;
  Reasons?: string[];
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

const LOOKS: Record<string, Look> = {
  running: "running",
  updating: "starting",
  degraded: "waiting",
  down: "failed",
};

export const servicesOf = (stack: string): Service[] =>
  [...swarm.services.values()].filter((each) => stackOf(each.Spec.Labels) === stack).sort(byName);

export const isTroubled = (project: Project): boolean =>
  project.State === "down" || project.State === "degraded";

/** Lists the projects, the troubled ones first. Without the leader's summary, each has only a name. */
export function useProjects(): Fetched<Project[]> & { value: Project[] } {
  const { value = [], error } = useFetched("", () => get<Project[]>("stacks"), REFRESH_MS);
  const summaries = new Map(value.map((project) => [project.Name, project]));
  const names = new Set([...swarm.services.values()].map((each) => stackOf(each.Spec.Labels)));
  names.delete("");
  const projects = [...names]
    .map((Name) => summaries.get(Name) ?? { Name })
    .sort((a, b) => Number(isTroubled(b)) - Number(isTroubled(a)) || alphabetic(a.Name, b.Name));
  return { value: projects, error };
}

export function ProjectState({ of }: { of: Project }) {
  if (!of.State) return null;
  const look = LOOKS[of.State] ?? "leaving";
  return (
    <span class={`pill ${look}`}>
      <State look={look}>{of.State.replace("-", " ")}</State>
    </span>
  );
}

function DeployAge({ of }: { of: Project }) {
  if (!of.DeployedAt) return <span class="dim">{of.State && "not recorded"}</span>;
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
  if (!of.Volumes) return <span class="dim">{of.State && "no data in backups"}</span>;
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
  const { Name, Sites = [], Reasons = [] } = of;
  return (
    <li class={`project ${of.State ?? ""}`}>
      <header>
        <Link to={`stacks/${encodeURIComponent(Name)}`}>{Name}</Link>
        <ProjectState of={of} />
      </header>
      <p class={isTroubled(of) ? "why warn-text" : "why"}>
        {Reasons[0] ?? count(servicesOf(Name).length, "service")}
        {Reasons.length > 1 && `, and ${Reasons.length - 1} more`}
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
