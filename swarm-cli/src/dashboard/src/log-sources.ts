import { nodeName, serviceName, swarm } from "./swarm";
import type { Service, Task } from "./types";
import { bytes, stackOf, taskName } from "./words";

/** Describes the lines that a log view shows. */
export interface LogSource {
  path: string;
  query: () => Record<string, string | number | boolean>;
  /** The nodes that have some of the lines, but cannot send them. */
  downNodes?: string[];
  /** The tasks or services to which the user can limit the lines. */
  choice?: {
    label: string;
    all: string;
    options: [id: string, text: string][];
    idOf: (line: Origin) => string;
  };
  origin: (line: Origin) => string;
  /** Rewrites a line, or returns undefined to drop it. */
  format?: (text: string) => string | undefined;
}

export interface Origin {
  task: string;
  service: string;
  /** The slot of a task that has left the history, or else 0. */
  slot: number;
}

/** The fields of a line of the proxy's access log. */
interface Access {
  request?: { client_ip?: string; method?: string; host?: string; uri?: string };
  user_id?: string;
  status?: number;
  size?: number;
  duration?: number;
}

const TAIL = 500;
const ACCESS_SECONDS = 3600;

const replicaOf = (task: Task): string => String(task.slot || nodeName(task.node));

function downNodesOf(services: Service[]): string[] {
  const nodes = new Set(services.flatMap(({ ID }) => swarm.tasksOf.get(ID) ?? []).map((task) => task.node));
  return [...nodes].filter((id) => swarm.nodes.get(id)?.Status.State === "down").map(nodeName);
}

export function logOfService(service: Service): LogSource {
  const tasks = [...(swarm.tasksOf.get(service.ID) ?? [])];
  return {
    path: `services/${service.ID}/logs`,
    query: () => ({ tail: TAIL }),
    downNodes: downNodesOf([service]),
    choice: {
      label: "Task",
      all: "all tasks",
      options: tasks
        .sort((a, b) => a.slot - b.slot || b.created - a.created)
        .map((task) => [task.id, `${taskName(task, nodeName)} (${task.state})`]),
      idOf: (line) => line.task,
    },
    origin: (line) => {
      const task = swarm.tasks.get(line.task);
      return task ? replicaOf(task) : String(line.slot || line.task.slice(0, 4));
    },
  };
}

export function logOfProject(stack: string, services: Service[]): LogSource {
  const short = (id: string): string => serviceName(id).replace(`${stack}_`, "");
  return {
    path: `stacks/${encodeURIComponent(stack)}/logs`,
    query: () => ({ tail: TAIL }),
    downNodes: downNodesOf(services),
    choice: {
      label: "Service",
      all: "all services",
      options: services.map(({ ID }) => [ID, short(ID)]),
      idOf: (line) => line.service,
    },
    origin: (line) => {
      const task = swarm.tasks.get(line.task);
      return short(line.service) + (task ? `.${replicaOf(task)}` : line.slot ? `.${line.slot}` : "");
    },
  };
}

/** The services of a domain are in one stack, unless there is only one. */
export function accessLogOf(domain: string, services: Service[]): LogSource {
  const stack = stackOf(services[0]?.Spec.Labels);
  return {
    path: stack ? `stacks/${encodeURIComponent(stack)}/logs` : `services/${services[0]?.ID}/logs`,
    query: () => ({
      access: true,
      services: services.map(({ ID }) => ID).join(),
      since: Math.floor(Date.now() / 1000) - ACCESS_SECONDS,
    }),
    origin: () => "",
    format: (text) => formatAccess(domain, text),
  };
}

/** A service's access log has the requests for all its domains. */
function formatAccess(domain: string, text: string): string | undefined {
  let line: Access;
  try {
    line = JSON.parse(text) as Access;
  } catch {
    return text;
  }
  const { client_ip: client, method, host = "", uri } = line.request ?? {};
  const name = host.toLowerCase().replace(/:\d+$/, "");
  if (name !== domain && name.replace(/^[^.]+/, "*") !== domain) return undefined;
  const millis = Math.round((line.duration ?? 0) * 1000);
  return [line.status, method, uri, bytes(line.size ?? 0), `${millis} ms`, client, line.user_id]
    .filter(Boolean)
    .join("  ");
}
