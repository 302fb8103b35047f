import { ApiError, get, lines, stream } from "./api";
import { type LogBatch, LogBuffer, type LogPage } from "./log-buffer";

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 8000;

export interface LogRequest {
  path: string;
  query: Record<string, string | number>;
}

/** Another attempt would get the same refusal. */
const isFinal = (failure: unknown): boolean =>
  failure instanceof ApiError && failure.status >= 400 && failure.status < 500;

function describe(failure: unknown): string {
  const message = failure instanceof Error ? failure.message : String(failure);
  return message === "page not found" ? "The daemon is older than this dashboard. Upgrade the daemon." : message;
}

/** Loads the end of a log and follows it, and reconnects until it is closed. */
export class LogReader {
  buffer?: LogBuffer;
  /** Why the log is not being followed. */
  failure?: { text: string; retries: boolean };
  isLoadingEarlier = false;
  earlierFailure = "";
  private readonly abort = new AbortController();
  private retryMs = RETRY_MS_MIN;

  constructor(
    private readonly request: LogRequest,
    private readonly changed: () => void,
  ) {}

  close(): void {
    this.abort.abort();
  }

  async run(): Promise<void> {
    while (!this.abort.signal.aborted) {
      try {
        if (!this.buffer) {
          this.buffer = new LogBuffer(await this.page({}));
          this.failure = undefined;
          this.changed();
        }
        if (this.request.query.until !== undefined) return;
        await this.follow(this.buffer);
      } catch (failure) {
        this.failure = { text: describe(failure), retries: !isFinal(failure) };
        this.changed();
        if (!this.failure.retries) return;
      }
      await new Promise((resolve) => setTimeout(resolve, this.retryMs));
      this.retryMs = Math.min(this.retryMs * 2, RETRY_MS_MAX);
    }
  }

  async loadEarlier(): Promise<void> {
    if (!this.buffer?.hasEarlier || this.isLoadingEarlier) return;
    this.isLoadingEarlier = true;
    this.earlierFailure = "";
    this.changed();
    try {
      const position = this.buffer.earlierQuery();
      this.buffer.prepend(await this.page(position), position);
    } catch (failure) {
      this.earlierFailure = describe(failure);
    }
    this.isLoadingEarlier = false;
    this.changed();
  }

  private page(position: LogRequest["query"]): Promise<LogPage> {
    return get<LogPage>(this.request.path, { ...this.request.query, ...position }, this.abort.signal);
  }

  private async follow(buffer: LogBuffer): Promise<never> {
    const { path, query } = this.request;
    const { since, append } = buffer.follow();
    const start = Number(query.since) > Number(since) ? query.since! : since;
    const opened = (): void => {
      this.failure = undefined;
      this.changed();
    };
    const pieces = stream(path, { ...query, follow: true, since: start }, this.abort.signal, opened);
    for await (const batches of lines<LogBatch>(pieces)) {
      append({ Lines: batches.flatMap((each) => each.Lines), Missing: batches.flatMap((each) => each.Missing) });
      const error = batches.at(-1)?.Error;
      if (error) throw new Error(error);
      this.retryMs = RETRY_MS_MIN;
      this.changed();
    }
    throw new Error("The daemon closed the connection.");
  }
}
