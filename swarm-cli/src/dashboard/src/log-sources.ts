import type { LogLine } from "./log-buffer";
import type { LogRequest } from "./log-reader";
import { nodeName, serviceName, swarm } from "./swarm";
import type { Service, Task } from "./types";
import { stackOf, taskName } from "./words";

/** Describes the lines that a log view shows. */
export interface LogSource {
  /** `chosen` is the ID of one of the choice's options, or empty. */
  request: (chosen: string) => LogRequest;
  /** The tasks or services to which the user can limit the lines. */
  choice?: {
    label: string;
    all: string;
    options: [id: string, text: string][];
  };
  /** In Unix seconds. The user can choose a period only if the source has none. */
  period?: Period;
  origin: (line: LogLine) => string;
}

export type Period = { since: number } | { since: number; until: number };

const replicaOf = (task: Task): string => String(task.slot || nodeName(task.node));

const pathOfStack = (stack: string): string => `stacks/${encodeURIComponent(stack)}/log-lines`;

export function logOfService(service: Service): LogSource {
  const tasks = [...(swarm.tasksOf.get(service.ID) ?? [])];
  return {
    request: (task) => ({ path: task ? `tasks/${task}/log-lines` : `services/${service.ID}/log-lines`, query: {} }),
    choice: {
      label: "Task",
      all: "all tasks",
      options: tasks
        .sort((a, b) => a.slot - b.slot || b.created - a.created)
        .map((task) => [task.id, `${taskName(task, nodeName)} (${task.state})`]),
    },
    origin: (line) => {
      const task = swarm.tasks.get(line.TaskID);
      return task ? replicaOf(task) : String(line.Slot || line.TaskID.slice(0, 4));
    },
  };
}

export function logOfProject(stack: string, services: Service[]): LogSource {
  const short = (id: string): string => serviceName(id).replace(`${stack}_`, "");
  return {
    request: (service) => ({ path: pathOfStack(stack), query: { services: service } }),
    choice: {
      label: "Service",
      all: "all services",
      options: services.map(({ ID }) => [ID, short(ID)]),
    },
    origin: (line) => {
      const task = swarm.tasks.get(line.TaskID);
      return short(line.ServiceID) + (task ? `.${replicaOf(task)}` : line.Slot ? `.${line.Slot}` : "");
    },
  };
}

/** The services of a domain are in one stack, unless there is only one. */
export function accessLogOf(domain: string, services: Service[]): LogSource {
  const stack = stackOf(services[0]?.Spec.Labels);
  return {
    request: () => ({
      path: stack ? pathOfStack(stack) : `services/${services[0]?.ID}/log-lines`,
      query: { domain, services: services.map(({ ID }) => ID).join() },
    }),
    origin: () => "",
  };
}
