import { memo } from "preact/compat";
import { Figures } from "./figures";
import { NodeTag } from "./nodes";
import { Empty, Link, useClock, useSwarm } from "./parts";
import { Problems } from "./problems";
import { ServiceProgress } from "./progress";
import { ProjectCards, useProjects } from "./projects";
import { ServiceTable } from "./services";
import { NoProjects } from "./stacks";
import { troubledFirst } from "./state-report";
import { useStates } from "./states";
import { nodeName, serviceName, swarm } from "./swarm";
import { CanaryTag } from "./tasks";
import type { Node, Service, Task } from "./types";
import { ago, alphabetic, byName, count, isOver, isUnreachable, isUpdating, isWanted, look, taskName, why } from "./words";

/** Older ends of tasks are history; they are on the service's page. */
const RECENT_MS = 10 * 60_000;

/** In a small swarm there is room for the names of tasks. */
const NAMED_NODES_MAX = 12;
const NAMED_TASKS_MAX = 400;
const TOP_SERVICES = 10;
const TOP_PROJECTS = 12;

export function Overview() {
  const { nodes, services } = useSwarm();
  const { value: projects, error } = useProjects();
  const states = useStates();
  const sorted = [...nodes.values()].sort(byRoleAndName);
  const named = sorted.length <= NAMED_NODES_MAX && swarm.tasks.size <= NAMED_TASKS_MAX;
  return (
    <>
      <h1 class="unseen">Overview</h1>
      <Figures />
      <div class="columns">
        <div class="side">
          <section class="lead" aria-labelledby="projects-heading">
            <h2 id="projects-heading">Projects</h2>
            {error !== undefined && <p class="notice">Cannot summarize the projects: {error}</p>}
            {projects.length === 0 ? <NoProjects /> : <ProjectCards of={projects.slice(0, TOP_PROJECTS)} />}
            {projects.length > TOP_PROJECTS && <Link to="stacks">All {projects.length} projects</Link>}
          </section>
          <section aria-labelledby="nodes-heading">
            <h2 id="nodes-heading">Nodes</h2>
            <div class={named ? "boxes named" : "boxes"}>
              {sorted.map((node) => (
                <NodeBox
                  key={node.ID}
                  node={node}
                  tasks={swarm.tasksOn.get(node.ID) ?? NONE}
                  named={named}
                  unreachable={states.nodes.get(node.ID)?.UnreachableTasks?.join()}
                />
              ))}
            </div>
            <Legend />
            {named && <TopServices />}
          </section>
        </div>
        <div class="side">
          <Problems />
          <Attention />
          <Updates of={[...services.values()].filter((each) => isUpdating(each) || each.UpdateStatus?.Canary)} />
          <Changes />
        </div>
      </div>
    </>
  );
}

const NONE: Task[] = [];

function byRoleAndName(a: Node, b: Node): number {
  return (
    alphabetic(a.Spec.Role, b.Spec.Role) || alphabetic(nodeName(a.ID), nodeName(b.ID))
  );
}

const replaces = (a: Task, b: Task): boolean =>
  a.created > b.created && a.slot === b.slot && a.service === b.service;

/** A node with its tasks in it. Drawn again only when one of its props has changed. */
const NodeBox = memo(({ node, tasks, named }: { node: Node; tasks: Task[]; named: boolean; unreachable?: string }) => {
  const now = Date.now();
  const shown = tasks
    .filter((task) => !isOver(task) || (look(task) === "failed" && now - task.since < RECENT_MS))
    .filter((task) => !isOver(task) || !tasks.some((other) => replaces(other, task)))
    .sort(
      (a, b) =>
        alphabetic(serviceName(a.service), serviceName(b.service)) ||
        a.slot - b.slot ||
        a.created - b.created,
    );
  const running = shown.filter((task) => look(task) === "running").length;
  const name = node.Spec.Name || node.Description?.Hostname || node.ID;
  return (
    <article class={`box ${node.Status.State} ${node.Spec.Availability}`}>
      <h3>
        <Link to={`nodes/${node.ID}`}>{name}</Link>
      </h3>
      <p>
        <span class="dim">{count(running, "task")}</span>
        <NodeTag node={node} />
      </p>
      <div class="cells" aria-hidden="true">
        {shown.map((task) => (
          <a
            key={task.id}
            tabIndex={-1}
            href={`#/services/${task.service}`}
            title={`${taskName(task, () => name)}: ${isUnreachable(task) ? "unreachable" : task.state} ${why(task)}`}
          >
            <i class={`cell ${isUnreachable(task) ? "leaving" : look(task)}`} />
            {named && <span class="clip">{taskName(task, () => "").replace(/\.$/, "")}</span>}
            {named && <CanaryTag task={task} />}
          </a>
        ))}
      </div>
    </article>
  );
});

function Legend() {
  return (
    <p class="legend dim" aria-hidden="true">
      <i class="cell running" /> running <i class="cell starting" /> starting
      <i class="cell failed" /> recently failed <i class="cell leaving" /> stopping or lost
    </p>
  );
}

/** Those that lack something first. */
function TopServices() {
  const services = [...swarm.services.values()];
  const states = useStates().services;
  if (services.length === 0) return null;
  return (
    <>
      <h2 class="next">
        <Link to="services">Services</Link>
      </h2>
      <ServiceTable
        of={services
          .sort((a, b) => troubledFirst(states.get(a.ID), states.get(b.ID)) || byName(a, b))
          .slice(0, TOP_SERVICES)}
      />
    </>
  );
}

interface Trouble {
  service: string;
  look: "waiting" | "failed";
  why: string;
  tasks: number;
  since: number;
}

/** Tasks that do not run, by service and reason; those that wait for somebody first. */
function troubles(): Trouble[] {
  const found = new Map<string, Trouble>();
  const now = Date.now();
  const note = (task: Task, kind: Trouble["look"], reason: string): void => {
    const key = `${task.service} ${kind} ${reason}`;
    const known = found.get(key);
    found.set(key, {
      service: task.service,
      look: kind,
      why: reason,
      tasks: (known?.tasks ?? 0) + 1,
      since: Math.max(known?.since ?? 0, task.since),
    });
  };
  for (const task of swarm.tasks.values()) {
    if (look(task) === "waiting" && isWanted(task)) {
      note(task, "waiting", task.error || (isUnreachable(task) ? "its node is unreachable" : task.message));
    } else if (look(task) === "failed" && now - task.since < RECENT_MS) {
      note(task, "failed", why(task));
    }
  }
  return [...found.values()].sort(
    (a, b) => alphabetic(b.look, a.look) || b.since - a.since,
  );
}

function Attention() {
  useClock();
  const found = troubles();
  return (
    <section class="first" aria-labelledby="attention-heading">
      <h2 id="attention-heading">Waiting and failed tasks</h2>
      {found.length === 0 ? (
        <Empty title="No waiting or recently failed tasks." />
      ) : (
        <ul class="feed">
          {found.slice(0, 12).map((each) => (
            <li key={`${each.service} ${each.look} ${each.why}`}>
              <i class={`cell ${each.look}`} aria-hidden="true" />
              <div>
                <Link to={`services/${each.service}`}>{serviceName(each.service)}</Link>{" "}
                <span class="dim">
                  {count(each.tasks, "task")} {each.look}
                </span>
                <p class="why">{each.why}</p>
              </div>
              <time class="dim">{ago(each.since)}</time>
            </li>
          ))}
          {found.length > 12 && <li class="dim">and {found.length - 12} more</li>}
        </ul>
      )}
    </section>
  );
}

function Updates({ of }: { of: Service[] }) {
  if (of.length === 0) return null;
  return (
    <section class="first" aria-labelledby="updates-heading">
      <h2 id="updates-heading">Updates in progress</h2>
      <ul class="feed">
        {of.map((service) => (
          <li key={service.ID}>
            <i class="cell starting" aria-hidden="true" />
            <div>
              <Link to={`services/${service.ID}`}>{service.Spec.Name}</Link>
              <p class="why">
                <ServiceProgress service={service} />
              </p>
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}

const TONES = { good: "running", bad: "failed", busy: "starting", plain: "leaving" };

function Changes() {
  const { changes } = swarm;
  return (
    <section aria-labelledby="changes-heading">
      <h2 id="changes-heading">Recent changes</h2>
      {changes.length === 0 ? (
        <Empty title="No recent changes." />
      ) : (
        <ul class="feed" aria-live="off">
          {changes.slice(0, 16).map((change) => (
            <li key={change.key + change.time}>
              <i class={`cell ${TONES[change.tone]}`} aria-hidden="true" />
              <div>
                <Link to={change.link}>
                  {change.unnamed ? change.text.split(change.unnamed).join(nodeName(change.unnamed)) : change.text}
                </Link>
                {change.count > 1 && <span class="dim"> ×&nbsp;{change.count}</span>}
              </div>
              <time class="dim">{ago(change.time)}</time>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
