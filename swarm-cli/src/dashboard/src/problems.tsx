import { get } from "./api";
import { useFetched } from "./fetched";
import { Link } from "./parts";
import { RemedyButtons } from "./remedies";
import { pageOfDomain } from "./sites";
import { type ActionableProblem, type Advice, type ObjectState, type Problem, problemsOf } from "./state-report";
import { useStates } from "./states";
import { nodeName, serviceNamed, swarm } from "./swarm";
import { ago } from "./words";

const REFRESH_MS = 10_000;
const SHOWN_MAX = 5;
const RANKS = { critical: 0, warning: 1, info: 2 };
const TAGS = { critical: "tag bad", warning: "tag warn", info: "tag" };

/** Shows all problems of `swarm health`, the most severe first, and its advice. */
export function Problems() {
  const { report, error } = useStates();
  if (error !== undefined) return <ProblemsWithoutLeader />;
  if (!report) return <Checking />;
  return (
    <>
      <ProblemCard problems={report.Problems ?? []} />
      {report.Incomplete && <p class="dim">Checking the managers…</p>}
      <AdviceCard advice={report.Advice ?? []} />
    </>
  );
}

const Checking = () => <p class="card first dim">Checking for problems…</p>;

/** The health report needs no quorum, but waits for the managers that do not answer. */
function ProblemsWithoutLeader() {
  const { value, error } = useFetched(
    "",
    () => get<{ ProblemDetails?: Problem[]; Advice?: Advice[] }>("swarm/health"),
    REFRESH_MS,
  );
  if (error) return <p class="notice">Cannot check the swarm's health: {error}</p>;
  if (!value) return <Checking />;
  return (
    <>
      <ProblemCard problems={value.ProblemDetails?.map((Problem) => ({ Problem })) ?? []} />
      <AdviceCard advice={value.Advice ?? []} />
    </>
  );
}

/** Shows why a service, a project or a node is in its state. */
export function ObjectProblems({ of }: { of?: ObjectState }) {
  const states = useStates();
  if (!states.report) return <Unavailable />;
  return (
    <>
      {of?.Reasons && <p class="notice">{of.Reasons.join("; ")}.</p>}
      <ProblemCard problems={problemsOf(states, of)} />
    </>
  );
}

/** Shows the problems that link to a page. */
export function PageProblems({ page }: { page: "backups" | "volumes" }) {
  const { report } = useStates();
  if (!report) return <Unavailable />;
  return <ProblemCard problems={report.Problems?.filter((each) => pageOf(each.Problem) === page) ?? []} />;
}

function Unavailable() {
  const { error } = useStates();
  return error === undefined ? <Checking /> : <p class="notice">Cannot check for problems: {error}</p>;
}

function AdviceCard({ advice }: { advice: Advice[] }) {
  if (!advice.length) return null;
  return (
    <details class="card">
      <summary>Advice ({advice.length})</summary>
      <ul class="feed">
        {advice.map((each) => (
          <li key={each.Kind}>
            <div>
              <span class="tag">{each.Kind}</span> {each.Summary}
              <p class="why">Remedy: {each.Remedy}</p>
            </div>
          </li>
        ))}
      </ul>
      <p class="dim">
        To hide one, run <code>swarm update --dismiss-advice KIND</code>.
      </p>
    </details>
  );
}

function ProblemCard({ problems }: { problems: ActionableProblem[] }) {
  if (!problems.length) return null;
  const items = [...problems]
    .sort((a, b) => RANKS[a.Problem.Severity] - RANKS[b.Problem.Severity])
    .map((problem, at) => <Item key={at} of={problem} />);
  return (
    <section class="card first problems" aria-labelledby="problems-heading">
      <h2 id="problems-heading">Problems</h2>
      <ul class="feed">{items.slice(0, SHOWN_MAX)}</ul>
      {items.length > SHOWN_MAX && (
        <details>
          <summary>{items.length - SHOWN_MAX} more</summary>
          <ul class="feed">{items.slice(SHOWN_MAX)}</ul>
        </details>
      )}
    </section>
  );
}

function Item({ of: { Problem: problem, Actions } }: { of: ActionableProblem }) {
  const page = pageOf(problem);
  return (
    <li>
      <div>
        <p class="problem-head">
          <span class={TAGS[problem.Severity]}>{problem.Severity}</span>
          <span class="tag">{problem.Kind}</span>
          <time class="dim" dateTime={problem.Since}>
            {ago(Date.parse(problem.Since))}
          </time>
        </p>
        {page ? <Link to={page}>{problem.Summary}</Link> : problem.Summary}
        <p class="why">Remedy: {problem.Remedy}</p>
        <RemedyButtons of={Actions} />
      </div>
    </li>
  );
}

/** Returns "" for an object without a page, such as a user. */
function pageOf({ Kind, Object: object }: Problem): string {
  const [type, name = ""] = object.split("/");
  if (Kind.includes("Backup")) return "backups";
  switch (type) {
    case "volume":
    case "network":
      return `${type}s`;
    case "domain":
      return pageOfDomain(name);
    case "service":
      return `services/${serviceNamed(name)?.ID ?? ""}`;
    case "node":
      return `nodes/${[...swarm.nodes.keys()].find((id) => id === name || nodeName(id) === name) ?? ""}`;
    default:
      return type === "swarm" || type === "path" ? "nodes" : "";
  }
}
