/** A line in the responses of the log-lines routes. */
export interface LogLine {
  /** In UTC with nine decimals, so times compare as texts. */
  Time: string;
  ServiceID: string;
  TaskID: string;
  /** The slot of a task that has left the history, or else 0. */
  Slot: number;
  Stderr: boolean;
  Text: string;
}

export interface MissingLines {
  NodeID: string;
  Reason: string;
}

export interface LogBatch {
  Lines: LogLine[];
  Missing: MissingLines[];
  Error?: string;
}

export interface LogPage extends LogBatch {
  HasEarlier: boolean;
  FollowSince: string;
}

/** New lines displace the oldest beyond this number. Those can be loaded again. */
const LINES_MAX = 20_000;
const MISSING_MAX = 40;

const unixTime = (time: string): string => `${Date.parse(`${time.slice(0, 19)}Z`) / 1000}.${time.slice(20, 29)}`;

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** The daemon's order. A stable sort keeps a task's lines of one time as the task wrote them. */
const inOrder = (a: LogLine, b: LogLine): number => compare(a.Time, b.Time) || compare(a.TaskID, b.TaskID);

const momentOf = (line: LogLine): string => `${line.TaskID} ${line.Time}`;

/** The end of a log, without holes or repetitions: a page, the pages before it, and the lines that follow. */
export class LogBuffer {
  lines: LogLine[];
  hasEarlier: boolean;
  missing: MissingLines[] = [];
  pages = 1;
  private readonly followSince: string;

  constructor(
    page: LogPage,
    private capacity = LINES_MAX,
  ) {
    this.lines = page.Lines;
    this.hasEarlier = page.HasEarlier;
    this.followSince = page.FollowSince;
    this.note(page.Missing);
  }

  /** The parameters that request the page before the oldest line. */
  earlierQuery(): { before: string; seen: number } {
    const time = this.lines[0]!.Time;
    return { before: unixTime(time), seen: this.lines.filter((line) => line.Time === time).length };
  }

  /** Ignores a page if new lines have displaced the line that it precedes. */
  prepend(page: LogPage, requested: ReturnType<LogBuffer["earlierQuery"]>): void {
    const { before, seen } = this.earlierQuery();
    if (before !== requested.before || seen !== requested.seen) return;
    this.lines = [...page.Lines, ...this.lines];
    this.pages++;
    this.capacity = Math.max(this.capacity, this.lines.length) + page.Lines.length;
    this.hasEarlier = page.HasEarlier;
    this.note(page.Missing);
  }

  /**
   * Prepares one connection that follows the log. It starts among the known lines, because the
   * nodes' clocks differ, and `append` skips those lines.
   */
  follow(): { since: string; append: (batch: LogBatch) => void } {
    const start = this.start();
    const known = new Map<string, number>();
    for (const line of this.lines) known.set(momentOf(line), (known.get(momentOf(line)) ?? 0) + 1);
    const isNew = (line: LogLine): boolean => {
      const repeats = known.get(momentOf(line)) ?? 0;
      if (repeats > 0) known.set(momentOf(line), repeats - 1);
      return repeats === 0 && line.Time > start && line.Time >= this.start();
    };
    return {
      since: unixTime(start > this.followSince ? start : this.followSince),
      append: (batch) => {
        this.append(batch.Lines.filter(isNew));
        this.note(batch.Missing);
      },
    };
  }

  /** The time before which lines belong to earlier pages. */
  private start(): string {
    return this.hasEarlier ? this.lines[0]!.Time : "";
  }

  private append(fresh: LogLine[]): void {
    if (fresh.length === 0) return;
    const all = [...this.lines, ...fresh].sort(inOrder);
    this.hasEarlier ||= all.length > this.capacity;
    this.lines = all.slice(-this.capacity);
  }

  private note(missing: MissingLines[]): void {
    for (const each of missing) {
      const isKnown = this.missing.some(({ NodeID, Reason }) => NodeID === each.NodeID && Reason === each.Reason);
      if (!isKnown && this.missing.length < MISSING_MAX) this.missing.push(each);
    }
  }
}
