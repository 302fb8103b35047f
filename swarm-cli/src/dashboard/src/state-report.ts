import type { Look } from "./words";

/** The response of GET /swarm/states, whose empty fields are omitted, and how pages show its states. */

export interface Problem {
  Kind: string;
  Object: string;
  Severity: "info" | "warning" | "critical";
  Since: string;
  Summary: string;
  Remedy: string;
}

export type Advice = Pick<Problem, "Kind" | "Summary" | "Remedy">;

export interface RemedyAction {
  Kind: string;
  Target?: string;
}

export interface ActionableProblem {
  Problem: Problem;
  Actions?: RemedyAction[];
}

export interface ObjectState {
  ID: string;
  Name: string;
  State?: string;
  Reasons?: string[];
  /** Indexes into the report's problems. */
  Problems?: number[];
  RunningTasks?: number;
  DesiredTasks?: number;
  RunningImages?: string[];
  UnreachableTasks?: string[];
}

export interface StateReport {
  Services?: ObjectState[];
  Stacks?: ObjectState[];
  Nodes?: ObjectState[];
  Problems?: ActionableProblem[];
  Advice?: Advice[];
  Incomplete?: boolean;
}

/** A report with its objects by ID. */
export interface States {
  services: Map<string, ObjectState>;
  stacks: Map<string, ObjectState>;
  nodes: Map<string, ObjectState>;
  unreachableTasks: Set<string>;
  /** Absent while the first report loads, and while the leader does not answer. */
  report?: StateReport;
  error?: string;
}

const byId = (objects: ObjectState[] = []): Map<string, ObjectState> =>
  new Map(objects.map((object) => [object.ID, object]));

export const indexed = (report?: StateReport): States => ({
  services: byId(report?.Services),
  stacks: byId(report?.Stacks),
  nodes: byId(report?.Nodes),
  unreachableTasks: new Set(report?.Nodes?.flatMap((node) => node.UnreachableTasks ?? [])),
  report,
});

export const problemsOf = ({ report }: States, object?: ObjectState): ActionableProblem[] =>
  object?.Problems?.flatMap((at) => report?.Problems?.[at] ?? []) ?? [];

const LOOKS: Record<string, Look> = {
  down: "failed",
  failed: "failed",
  degraded: "waiting",
  updating: "starting",
  starting: "starting",
  draining: "starting",
  running: "running",
  ready: "running",
};

/** A state that is unknown, or new to this page, is gray. */
export const lookOfState = (object?: ObjectState): Look => LOOKS[object?.State ?? ""] ?? "leaving";

export const wordOfState = (object?: ObjectState): string => object?.State?.replace("-", " ") ?? "unknown";

export const isTroubled = (object?: ObjectState): boolean => ["failed", "waiting"].includes(lookOfState(object));

const UP = ["running", "updating", "scheduled", "completed", "ready", "paused"];

/** Whether the object does its work. A stopped or drained object is not troubled, but is not up either. */
export const isUp = (object?: ObjectState): boolean => UP.includes(object?.State ?? "");

/** Orders the troubled objects first. */
export const troubledFirst = (a?: ObjectState, b?: ObjectState): number => Number(isTroubled(b)) - Number(isTroubled(a));
