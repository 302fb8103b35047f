/** The Engine API as the dashboard's server passes it on. */

export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

type Query = Record<string, string | number | boolean | Record<string, string[]>>;

/** How often a request is made again that found no leader: elections take about a second. */
const LEADERLESS_RETRIES = 6;
const LEADERLESS_PAUSE_MS = 1500;

function url(path: string, query: Query = {}): string {
  const parameters = Object.entries(query).map(
    ([name, value]) =>
      `${name}=${encodeURIComponent(typeof value === "object" ? JSON.stringify(value) : value)}`,
  );
  return `/api/${path}${parameters.length > 0 ? `?${parameters.join("&")}` : ""}`;
}

const unreachable = (): ApiError => new ApiError(0, "Cannot reach the dashboard server. Is it still running?");

async function send(method: string, target: string, init: RequestInit = {}): Promise<Response> {
  let reply: Response;
  try {
    reply = await fetch(target, {
      method,
      ...init,
      headers: { "X-Swarm-Dashboard": "1", "Content-Type": "application/json", ...init.headers },
    });
  } catch (failure) {
    if (init.signal?.aborted) throw failure;
    throw unreachable();
  }
  if (reply.status === 401) {
    location.reload();
  }
  if (!reply.ok) {
    throw new ApiError(reply.status, await reason(reply));
  }
  return reply;
}

async function reason(reply: Response): Promise<string> {
  const text = await reply.text().catch(() => "");
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text || `status ${reply.status}`;
  }
}

export async function get<T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> {
  return (await send("GET", url(path, query), { signal })).json() as Promise<T>;
}

/** A request that changes something. */
export interface Request {
  method?: "DELETE";
  path: string;
  query?: Query;
  body?: unknown;
}

/** Returns the response's JSON, if it has any. `confirmation` comes from the request's plan. */
export async function submit(
  { method, path, query, body }: Request,
  signal?: AbortSignal,
  confirmation?: string,
): Promise<unknown> {
  const headers = confirmation ? { "Swarm-Confirmation": confirmation } : undefined;
  const reply = await send(method ?? "POST", url(path, query), { body: JSON.stringify(body), headers, signal });
  const text = await reply.text().catch(() => Promise.reject(unreachable()));
  return text ? JSON.parse(text) : undefined;
}

export async function signOut(): Promise<void> {
  await send("POST", "/sign-out");
}

const isOutdated = (failure: unknown): boolean => failure instanceof ApiError && /out of sequence/.test(failure.message);

/** Whether a request failed without the leader's answer, as it does during an election. */
export const mayBeApplied = (failure: unknown): boolean =>
  failure instanceof ApiError &&
  ([0, 502, 503, 504].includes(failure.status) || /outcome of the request is unknown/.test(failure.message));

/** Whether another attempt may succeed, if it reads the object again. */
export const isTransient = (failure: unknown): boolean => mayBeApplied(failure) || isOutdated(failure);

export async function pause(millis: number, signal?: AbortSignal): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, millis));
  signal?.throwIfAborted();
}

/** Repeats `attempt` for about the length of a few elections, while `mayRepeat` accepts its failure. */
export async function persist<T>(
  attempt: () => Promise<T>,
  mayRepeat: (failure: unknown) => boolean,
  signal?: AbortSignal,
): Promise<T> {
  for (let left = LEADERLESS_RETRIES; ; left--) {
    try {
      return await attempt();
    } catch (failure) {
      if (!mayRepeat(failure) || left === 0) throw failure;
      await pause(LEADERLESS_PAUSE_MS, signal);
    }
  }
}

/** A reply that may go on for ever, piece by piece. */
export async function* stream(
  path: string,
  query: Query,
  signal: AbortSignal,
  opened: () => void = () => {},
): AsyncGenerator<Uint8Array> {
  const reply = await send("GET", url(path, query), { signal });
  opened();
  const reader = reply.body!.getReader();
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    yield piece.value;
  }
}

/** The JSON values of a stream that has one on each line. */
export async function* lines<T>(pieces: AsyncGenerator<Uint8Array>): AsyncGenerator<T[]> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const piece of pieces) {
    const parts = (rest + decoder.decode(piece, { stream: true })).split("\n");
    rest = parts.pop()!;
    const values = parts.filter((line) => line.trim() !== "").map((line) => JSON.parse(line) as T);
    if (values.length > 0) yield values;
  }
}
