import { currentStates } from "./states";
import { serviceName, swarm } from "./swarm";
import type { Port, Service, ServiceSpec, Task } from "./types";

/** How the page says things, and what it makes of states. */

export type Look = "running" | "starting" | "waiting" | "failed" | "leaving" | "complete";

const STARTING = new Set(["accepted", "preparing", "ready", "starting", "assigned"]);
const WAITING = new Set(["new", "pending", "allocated"]);

export const isOver = (task: Task): boolean =>
  ["complete", "shutdown", "failed", "rejected", "remove", "orphaned"].includes(task.state);

/** Whether the swarm wants this task rather than one in its place. */
export const isWanted = (task: Task): boolean =>
  !["shutdown", "remove"].includes(task.desired) && !(isOver(task) && task.state !== "complete");

/** A task keeps the state that it last reported while its node or its engine is down. */
export const isUnreachable = (task: Task): boolean =>
  !isOver(task) &&
  (swarm.nodes.get(task.node)?.Status.State === "down" || currentStates().unreachableTasks.has(task.id));

export function look(task: Task): Look {
  if (task.state === "failed" || task.state === "rejected") return "failed";
  if (task.state === "complete") return "complete";
  if (isOver(task) || ["shutdown", "remove"].includes(task.desired)) return "leaving";
  if (isUnreachable(task)) return "waiting";
  if (task.state === "running") return "running";
  return WAITING.has(task.state) ? "waiting" : STARTING.has(task.state) ? "starting" : "waiting";
}

export function taskName(task: Task, node: (id: string) => string): string {
  return `${serviceName(task.service)}.${task.slot || node(task.node)}`;
}

/** Why a task is as it is, as far as the swarm knows. */
export const why = (task: Task): string => task.error || (isOver(task) ? task.reason : "");

/** Orders names as people do: web2 before web10. */
export const alphabetic = new Intl.Collator(undefined, { numeric: true }).compare;

export const byName = (a: { Spec: { Name: string } }, b: { Spec: { Name: string } }): number =>
  alphabetic(a.Spec.Name, b.Spec.Name);

export function ago(time: number, now = Date.now()): string {
  const seconds = Math.max(0, Math.round((now - time) / 1000));
  if (seconds < 5) return "now";
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ago`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)} h ago`;
  return `${Math.floor(seconds / 86400)} days ago`;
}

export function clock(time: number): string {
  return new Date(time).toLocaleTimeString(undefined, { hour12: false });
}

export const date = (time: string): string =>
  new Date(time).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium", hourCycle: "h23" });

const round = (value: number): string => (value < 10 ? value.toFixed(1) : value.toFixed(0)).replace(".0", "");

export function bytes(value: number): string {
  for (const [unit, size] of [
    ["TB", 2 ** 40],
    ["GB", 2 ** 30],
    ["MB", 2 ** 20],
    ["kB", 2 ** 10],
  ] as const) {
    if (value >= size) return `${round(value / size)} ${unit}`;
  }
  return `${value} B`;
}

export const cpus = (nano: number): string => `${round(nano / 1e9)} CPU`;

export const count = (number: number, noun: string): string =>
  `${number} ${noun}${number === 1 ? "" : "s"}`;

export const program = (spec: ServiceSpec): string =>
  spec.TaskTemplate.ProcessSpec?.Command?.join(" ") ??
  (spec.TaskTemplate.ContainerSpec?.Image ?? "").replace(/@sha256:.*$/, "");

/** An image without the digest that it was pinned to. */
export const imageOf = (spec: ServiceSpec): string =>
  (spec.TaskTemplate.ContainerSpec?.Image ?? "").replace(/@sha256:.*$/, "");

export const isProcess = (spec: ServiceSpec): boolean => spec.TaskTemplate.Runtime === "process";

export function mode(spec: ServiceSpec): string {
  if (spec.Mode?.Global) return "global";
  if (spec.Mode?.ReplicatedJob) return "job";
  if (spec.Mode?.GlobalJob) return "global job";
  return "replicated";
}

export const replicas = (spec: ServiceSpec): number | undefined =>
  spec.Mode?.Replicated ? (spec.Mode.Replicated.Replicas ?? 0) : undefined;

/** A port's host address as a URL writes it; undefined if the port is on all addresses. */
export const portHost = ({ HostIP }: Port): string | undefined =>
  HostIP?.includes(":") ? `[${HostIP}]` : HostIP;

export const portText = (port: Port): string =>
  (port.HostIP ? `${portHost(port) ?? ""}:` : "") +
  `${port.PublishedPort ? `${port.PublishedPort} → ` : ""}${port.TargetPort}/${port.Protocol ?? "tcp"}`;

export const isUpdating = (service: Service): boolean =>
  ["updating", "rollback_started"].includes(service.UpdateStatus?.State ?? "");

export const STACK = "com.docker.stack.namespace";
export const stackOf = (labels?: Record<string, string> | null): string => labels?.[STACK] ?? "";
