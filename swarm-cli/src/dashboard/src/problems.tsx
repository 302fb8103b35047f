import { get } from "./api";
import { useFetched } from "./fetched";
import { Link } from "./parts";
import { nodeName, swarm } from "./swarm";
import { ago } from "./words";

/** An element of ProblemDetails in the response of GET /swarm/health. */
interface Problem {
  Kind: string;
  Object: string;
  Severity: "info" | "warning" | "critical";
  Since: string;
  Summary: string;
  Remedy: string;
}

const REFRESH_MS = 10_000;
const SHOWN_MAX = 5;
const RANKS = { critical: 0, warning: 1, info: 2 };
const TAGS = { critical: "tag bad", warning: "tag warn", info: "tag" };

/** Shows the problems of `swarm health`, the most severe first. This works without a quorum. */
export function Problems() {
  const { value, error } = useFetched(
    "",
    () => get<{ ProblemDetails?: Problem[] }>("swarm/health"),
    REFRESH_MS,
  );
  if (error) return <p class="notice">Cannot check the swarm's health: {error}</p>;
  if (!value?.ProblemDetails?.length) return null;
  const items = [...value.ProblemDetails]
    .sort((a, b) => RANKS[a.Severity] - RANKS[b.Severity])
    .map((problem, at) => <Item key={at} problem={problem} />);
  return (
    <section class="card" aria-labelledby="problems-heading">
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

function Item({ problem }: { problem: Problem }) {
  const page = pageOf(problem.Object);
  return (
    <li>
      <div>
        <span class={TAGS[problem.Severity]}>{problem.Severity}</span>{" "}
        <span class="tag">{problem.Kind}</span>{" "}
        {page ? <Link to={page}>{problem.Summary}</Link> : problem.Summary}
        <p class="why">Remedy: {problem.Remedy}</p>
      </div>
      <time class="dim" dateTime={problem.Since}>
        {ago(Date.parse(problem.Since))}
      </time>
    </li>
  );
}

function pageOf(object: string): string | undefined {
  const [type, name] = object.split("/");
  if (type === "volume" || type === "network") return `${type}s`;
  const id =
    type === "node"
      ? [...swarm.nodes.keys()].find((each) => each === name || nodeName(each) === name)
      : type === "service"
        ? [...swarm.services.values()].find((each) => each.Spec.Name === name)?.ID
        : undefined;
  return id && `${type}s/${id}`;
}
