import { ApiError, get, lines, stream } from "./api";
import { type Change, noteChange } from "./changes";
import type {
  Caller,
  Info,
  Meta,
  Network,
  Node,
  Service,
  Stored,
  SwarmEvent,
  Task,
  TaskReply,
} from "./types";

/**
 * The swarm as this page knows it: read once, and from then on kept by the stream of events, which
 * says what to read again. Nothing is asked for while nothing happens.
 */

/** No page can show a password that it has not received. An update must therefore read its service again. */
const NO_VALUES = { hideValues: true };

const CHANGES_MAX = 60;
const HISTORY_SECONDS = 15 * 60;

/** Changes of a moment are read together. */
const GATHER_MS = 120;
const IDS_MAX = 150;

/** From here on, reading everything is less work than asking for each. */
const EVERYTHING_FROM = 3000;
const RETRY_MS_MAX = 8000;
const ROLE_CHANGE_MS = 2000;

/** A page that nobody sees gives its connection back: browsers have few for each server. */
const HIDDEN_MS_MAX = 60_000;

export type Connection =
  | { state: "connecting" }
  | { state: "live" }
  | { state: "lost"; why: string; status: number };

export interface Swarm {
  connection: Connection;
  loaded: boolean;
  info: Info;
  caller: Caller;
  nodes: Map<string, Node>;
  services: Map<string, Service>;
  tasks: Map<string, Task>;
  networks: Network[];
  secrets: Stored[];
  configs: Stored[];
  /** Their lists are replaced when one of theirs changes, so that views see what to draw again. */
  tasksOf: Map<string, Task[]>;
  tasksOn: Map<string, Task[]>;
  changes: Change[];
}

export const swarm: Swarm = {
  connection: { state: "connecting" },
  loaded: false,
  info: {},
  caller: { Name: "", Role: "viewer" },
  nodes: new Map(),
  services: new Map(),
  tasks: new Map(),
  networks: [],
  secrets: [],
  configs: [],
  tasksOf: new Map(),
  tasksOn: new Map(),
  changes: [],
};

const listeners = new Set<() => void>();
let told = false;

export function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Many changes make one drawing. */
function tell(): void {
  if (told) return;
  told = true;
  setTimeout(() => {
    told = false;
    listeners.forEach((listener) => listener());
  }, 40);
}

export const nodeName = (id: string): string => {
  const node = swarm.nodes.get(id);
  return node?.Spec.Name || node?.Description?.Hostname || id.slice(0, 10);
};

export const serviceName = (id: string): string =>
  swarm.services.get(id)?.Spec.Name ?? id.slice(0, 10);

export const serviceNamed = (name: string): Service | undefined =>
  [...swarm.services.values()].find((each) => each.Spec.Name === name);

function slim(reply: TaskReply): Task {
  const reserved = reply.Spec?.Resources?.Reservations;
  return {
    id: reply.ID,
    service: reply.ServiceID,
    node: reply.NodeID ?? "",
    slot: reply.Slot ?? 0,
    state: reply.Status.State,
    desired: reply.DesiredState,
    message: reply.Status.Message ?? "",
    error: reply.Status.Err ?? "",
    reason: reply.Reason ?? "",
    since: Date.parse(reply.Status.Timestamp ?? reply.UpdatedAt),
    created: Date.parse(reply.CreatedAt),
    updated: Date.parse(reply.UpdatedAt),
    image:
      reply.Spec?.ProcessSpec?.Command?.join(" ") ?? reply.Spec?.ContainerSpec?.Image ?? "",
    cpu: reserved?.NanoCPUs ?? 0,
    memory: reserved?.MemoryBytes ?? 0,
    networks: (reply.NetworksAttachments ?? []).map((each) => ({
      id: each.Network?.ID ?? "",
      addresses: each.Addresses ?? [],
    })),
  };
}

/** Indexes tasks by service and node; a list is copied once for each batch. */
class TaskEdit {
  private readonly fresh = new Set<Task[]>();

  put(task: Task): void {
    this.drop(task.id);
    swarm.tasks.set(task.id, task);
    this.list(swarm.tasksOf, task.service).push(task);
    if (task.node) this.list(swarm.tasksOn, task.node).push(task);
  }

  drop(id: string): void {
    const old = swarm.tasks.get(id);
    if (!old) return;
    swarm.tasks.delete(id);
    for (const [index, key] of [
      [swarm.tasksOf, old.service],
      [swarm.tasksOn, old.node],
    ] as const) {
      if (!key) continue;
      const list = this.list(index, key);
      list.splice(list.indexOf(old), 1);
      if (list.length === 0) index.delete(key);
    }
  }

  private list(index: Map<string, Task[]>, key: string): Task[] {
    const list = index.get(key);
    if (list && this.fresh.has(list)) return list;
    const copy = list ? [...list] : [];
    this.fresh.add(copy);
    index.set(key, copy);
    return copy;
  }
}

/** What events said has changed and is not read yet. */
const stale = {
  tasks: new Set<string>(),
  nodes: new Set<string>(),
  services: new Set<string>(),
  lists: new Set<"networks" | "secrets" | "configs">(),
};
let reading = false;
let timer = 0;

let lastRead: Promise<unknown> = Promise.resolve();

/** Runs one read at a time, so that an older response never replaces a newer one. */
function inTurn(read: () => Promise<unknown>): Promise<unknown> {
  const result = lastRead.then(read);
  lastRead = result.catch(() => {});
  return result;
}

function readSoon(): void {
  if (!timer && !reading && swarm.loaded) {
    timer = window.setTimeout(() => void readStale(), GATHER_MS);
  }
}

async function readStale(): Promise<void> {
  const { signal } = attempt;
  timer = 0;
  reading = true;
  try {
    while (stale.tasks.size + stale.nodes.size + stale.services.size + stale.lists.size > 0) {
      await inTurn(() => readBatch(signal));
      tell();
    }
  } catch (failure) {
    if (!signal.aborted) reconnect(failure);
  } finally {
    reading = false;
  }
}

async function readBatch(signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  if (stale.tasks.size > EVERYTHING_FROM) {
    stale.tasks.clear();
    replaceTasks(await get<TaskReply[]>("tasks", NO_VALUES, signal));
  }
  await Promise.all([
    readChanged<TaskReply>("tasks", stale.tasks, signal, (ids, found) => {
      const edit = new TaskEdit();
      ids.forEach((id) => edit.drop(id));
      found.forEach((task) => edit.put(slim(task)));
    }),
    readChanged<Node>("nodes", stale.nodes, signal, into(swarm.nodes)),
    readChanged<Service>("services", stale.services, signal, into(swarm.services)),
    readLists([...stale.lists], signal),
  ]);
}

const into =
  <T extends Meta>(map: Map<string, T>) =>
  (ids: string[], found: T[]): void => {
    ids.forEach((id) => map.delete(id));
    found.forEach((object) => map.set(object.ID, object));
  };

async function readChanged<T>(
  kind: string,
  changed: Set<string>,
  signal: AbortSignal,
  put: (ids: string[], found: T[]) => void,
): Promise<void> {
  const ids = [...changed].slice(0, IDS_MAX);
  if (ids.length === 0) return;
  ids.forEach((id) => changed.delete(id));
  put(ids, await get<T[]>(kind, { ...NO_VALUES, filters: { id: ids } }, signal));
}

async function readLists(kinds: ("networks" | "secrets" | "configs")[], signal: AbortSignal): Promise<void> {
  kinds.forEach((kind) => stale.lists.delete(kind));
  for (const kind of kinds) {
    switch (kind) {
      case "networks":
        swarm.networks = await get<Network[]>("networks", { filters: { scope: ["swarm"] } }, signal);
        break;
      case "secrets":
        swarm.secrets = await get<Stored[]>("secrets", {}, signal);
        break;
      case "configs":
        swarm.configs = (await get<Stored[]>("configs", { omitData: 1 }, signal)).map(
          ({ ID, Version, CreatedAt, UpdatedAt, Spec: { Name, Labels } }) => ({
            ...{ ID, Version, CreatedAt, UpdatedAt, Spec: { Name, Labels } },
          }),
        );
        break;
    }
  }
}

function replaceTasks(found: TaskReply[]): void {
  swarm.tasks = new Map();
  swarm.tasksOf = new Map();
  swarm.tasksOn = new Map();
  const edit = new TaskEdit();
  found.forEach((task) => edit.put(slim(task)));
}

const byId = <T extends Meta>(found: T[]): Map<string, T> =>
  new Map(found.map((object) => [object.ID, object]));

/** An older daemon lacks the route, and has only administrators. */
const readCaller = (signal: AbortSignal): Promise<Caller> =>
  get<Caller>("swarm/whoami", {}, signal).catch((failure: unknown) => {
    if (failure instanceof ApiError && failure.status === 404) return { Name: "", Role: "admin" };
    throw failure;
  });

/** Only hides controls. The managers decide. */
export const mayAct = (role: "deployer" | "admin"): boolean =>
  swarm.caller.Role === "admin" || swarm.caller.Role === role;

const globPattern = (glob: string): RegExp =>
  new RegExp(`^${glob.replace(/[^\w*?]/g, "\\$&").replace(/\*+/g, ".*").replaceAll("?", ".")}$`);

/** Whether the caller may change a stack. An object outside all stacks has the stack "". */
export const mayOperate = (stack: string): boolean =>
  mayAct("admin") ||
  (mayAct("deployer") &&
    stack !== "" &&
    (swarm.caller.Stacks ?? []).some((glob) => globPattern(glob).test(stack)));

async function readEverything(signal: AbortSignal): Promise<void> {
  const [info, caller, nodes, services, tasks] = await Promise.all([
    get<Info>("info", {}, signal),
    readCaller(signal),
    get<Node[]>("nodes", {}, signal),
    get<Service[]>("services", NO_VALUES, signal),
    get<TaskReply[]>("tasks", NO_VALUES, signal),
    readLists(["networks", "secrets", "configs"], signal),
  ]);
  swarm.info = info;
  swarm.caller = caller;
  swarm.nodes = byId(nodes);
  swarm.services = byId(services);
  replaceTasks(tasks);
  swarm.loaded = true;
}

function happened(event: SwarmEvent): void {
  const id = event.Actor.ID;
  const at = Math.round(event.timeNano / 1e6);
  // What the lists had already needs no second look. Two changes can have the same time.
  const isNews = (updated: number | undefined): boolean =>
    updated === undefined || event.Action === "remove" || at >= updated;
  const updatedAt = (object?: Meta): number | undefined =>
    object && Date.parse(object.UpdatedAt);
  switch (event.Type) {
    case "task":
      if (isNews(swarm.tasks.get(id)?.updated)) stale.tasks.add(id);
      break;
    case "node":
      if (isNews(updatedAt(swarm.nodes.get(id)))) stale.nodes.add(id);
      break;
    case "service":
      if (isNews(updatedAt(swarm.services.get(id)))) stale.services.add(id);
      break;
    case "network":
      stale.lists.add("networks");
      break;
    case "secret":
      stale.lists.add("secrets");
      break;
    case "config":
      stale.lists.add("configs");
      break;
  }
}

const isGap = (event: SwarmEvent): boolean => event.Type === "daemon" && event.Action === "resume";

let attempt = new AbortController();
let retryMs = 500;
let retryTimer = 0;
let lastEventNanos: number | undefined;

async function follow(signal: AbortSignal): Promise<void> {
  // The past is asked for on the first connection only: after that, from where we were.
  const last = lastEventNanos;
  const since = last
    ? (last / 1e9).toFixed(3)
    : (Date.now() / 1000 - HISTORY_SECONDS).toFixed(0);
  const pieces = stream(
    "events",
    { since, filters: { scope: ["swarm"] } },
    signal,
    () => void begin(signal),
  );
  for await (const events of lines<SwarmEvent>(pieces)) {
    if (signal.aborted) return;
    for (const event of events) {
      if (event.timeNano <= (last ?? 0)) continue;
      lastEventNanos = event.timeNano;
      noteChange(swarm.changes, event);
      happened(event);
    }
    swarm.changes.length = Math.min(swarm.changes.length, CHANGES_MAX);
    if (events.some(isGap)) void begin(signal);
    readSoon();
    tell();
  }
  if (!signal.aborted) throw new ApiError(0, "The daemon closed the connection.");
}

/** The stream is open: what changes from now on, it tells. */
async function begin(signal: AbortSignal): Promise<void> {
  try {
    await inTurn(() => readEverything(signal));
    if (signal.aborted) return;
    retryMs = 500;
    swarm.connection = { state: "live" };
    tell();
    readSoon();
  } catch (failure) {
    if (!signal.aborted) reconnect(failure);
  }
}

function reconnect(failure: unknown): void {
  attempt.abort();
  swarm.connection = {
    state: "lost",
    why: failure instanceof Error ? failure.message : String(failure),
    status: failure instanceof ApiError ? failure.status : 0,
  };
  tell();
  clearTimeout(retryTimer);
  retryTimer = window.setTimeout(connect, retryMs);
  retryMs = Math.min(retryMs * 2, RETRY_MS_MAX);
}

export function connect(): void {
  attempt.abort();
  clearTimeout(retryTimer);
  const mine = new AbortController();
  attempt = mine;
  follow(mine.signal).catch((failure: unknown) => {
    if (!mine.signal.aborted) reconnect(failure);
  });
}

// No event reports that a promoted node has joined the Raft group, or that a demoted one has left.
setInterval(() => {
  for (const node of swarm.nodes.values()) {
    if (!document.hidden && (node.Spec.Role === "manager") !== !!node.ManagerStatus) {
      stale.nodes.add(node.ID);
      readSoon();
    }
  }
}, ROLE_CHANGE_MS);

let hideTimer = 0;
let asleep = false;

document.addEventListener("visibilitychange", () => {
  clearTimeout(hideTimer);
  if (document.hidden) {
    hideTimer = window.setTimeout(() => {
      asleep = true;
      clearTimeout(retryTimer);
      attempt.abort();
    }, HIDDEN_MS_MAX);
  } else if (asleep) {
    asleep = false;
    connect();
  }
});
addEventListener("online", connect);
