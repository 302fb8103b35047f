import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { LogLine, MissingLines } from "./log-buffer";
import { LogReader, type LogRequest } from "./log-reader";
import type { LogSource } from "./log-sources";
import { Empty, Search } from "./parts";
import { nodeName } from "./swarm";
import { count } from "./words";

const LINE_HEIGHT = 20;
const DRAW_MS = 80;
const TYPING_MS = 400;

const PERIODS: [seconds: number, text: string][] = [
  [0, "any time"],
  [24 * 3600, "last 24 hours"],
  [3600, "last hour"],
];

/** Colours and cursor movements of terminals, and what else cannot be seen. */
const CONTROL = /\x1b\[[0-9;?]*[ -/]*[@-~]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)|[\x00-\x08\x0a-\x1f\x7f]/g;

/** Swedish has the ISO form, whose width is constant: 2027-01-09 19:46:04. */
const LOCAL_TIME = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "medium" });

/** Starts again when the request or `attempt` changes. */
function useLog(request: LogRequest, attempt: number): LogReader | undefined {
  const [state, setState] = useState<{ reader?: LogReader }>({});
  useEffect(() => {
    let timer = 0;
    let isOpen = true;
    const draw = (): void => {
      timer = 0;
      if (isOpen) setState({ reader });
    };
    const reader = new LogReader(request, () => (timer ||= window.setTimeout(draw, DRAW_MS)));
    draw();
    void reader.run();
    return () => {
      isOpen = false;
      reader.close();
    };
  }, [JSON.stringify(request), attempt]);
  return state.reader;
}

function useAfterTyping(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

export function Logs({ source }: { source: LogSource }) {
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState("");
  const [period, setPeriod] = useState({ seconds: 0, since: 0 });
  const [attempt, setAttempt] = useState(0);
  const search = useAfterTyping(text);
  const { path, query } = source.request(chosen);
  const times = source.period ?? (period.seconds ? { since: period.since } : undefined);
  const reader = useLog({ path, query: { ...query, ...times, search } }, attempt);
  const { buffer, failure } = reader ?? {};
  const { choice } = source;
  const choosePeriod = (seconds: number): void =>
    setPeriod({ seconds, since: Math.floor(Date.now() / 1000) - seconds });
  const again = <button onClick={() => setAttempt(attempt + 1)}>Load again</button>;
  return (
    <section aria-label="Logs">
      <div class="tools">
        <Search label="Search the log" value={text} set={setText} />
        {choice && (
          <select
            aria-label={choice.label}
            value={chosen}
            onChange={(event) => setChosen(event.currentTarget.value)}
          >
            <option value="">{choice.all}</option>
            {choice.options.map(([id, name]) => (
              <option key={id} value={id}>
                {name}
              </option>
            ))}
          </select>
        )}
        {!source.period && (
          <select
            aria-label="Period"
            value={period.seconds}
            onChange={(event) => choosePeriod(Number(event.currentTarget.value))}
          >
            {PERIODS.map(([seconds, name]) => (
              <option key={seconds} value={seconds}>
                {name}
              </option>
            ))}
          </select>
        )}
        {buffer?.hasEarlier && (
          <button aria-disabled={reader?.isLoadingEarlier} onClick={() => void reader?.loadEarlier()}>
            {reader?.isLoadingEarlier ? "Loading…" : "Load earlier lines"}
          </button>
        )}
        {buffer && (
          <span class="dim">
            {buffer.hasEarlier && "the last "}
            {count(buffer.lines.length, search ? "matching line" : "line")}
          </span>
        )}
      </div>
      {buffer && buffer.missing.length > 0 && (
        <div role="status" class="notice">
          {describeMissing(buffer.missing).map((sentence) => (
            <span key={sentence} class="line">
              {sentence}
            </span>
          ))}
          {again}
        </div>
      )}
      {failure && (
        <p role="status" class="notice">
          {failure.retries ? `Reconnecting… (${failure.text})` : <>Cannot read the log: {failure.text} {again}</>}
        </p>
      )}
      {reader?.earlierFailure && (
        <p role="alert" class="refusal">
          Cannot load earlier lines: {reader.earlierFailure}
        </p>
      )}
      {!buffer ? (
        !failure && <Empty title={search ? "Searching…" : "Loading…"} />
      ) : buffer.lines.length === 0 ? (
        <Empty title={search ? "No line matches." : "No log lines."} />
      ) : (
        <Scroll lines={buffer.lines} pages={buffer.pages} origin={source.origin} />
      )}
    </section>
  );
}

/** One sentence for each node. */
function describeMissing(missing: MissingLines[]): string[] {
  return [...new Set(missing.map(({ NodeID }) => NodeID))].map((node) => {
    const reasons = missing.filter(({ NodeID }) => NodeID === node).map(({ Reason }) => Reason);
    return `Lines ${node ? `from ${nodeName(node)} ` : ""}may be missing: ${reasons.join("; ")}.`;
  });
}

/** Stays at the end while one is there; only lines in sight are drawn. */
function Scroll({ lines, pages, origin }: { lines: LogLine[]; pages: number; origin: LogSource["origin"] }) {
  const box = useRef<HTMLDivElement>(null);
  const atEnd = useRef(true);
  const drawn = useRef(lines);
  const drawnPages = useRef(pages);
  const [top, setTop] = useState(0);
  useLayoutEffect(() => {
    const view = box.current!;
    const old = drawn.current;
    drawn.current = lines;
    if (pages !== drawnPages.current) {
      // Earlier lines have arrived. Show where they end.
      drawnPages.current = pages;
      atEnd.current = false;
      view.scrollTop = lines.indexOf(old[0]!) * LINE_HEIGHT - view.clientHeight / 2;
    } else if (atEnd.current) {
      view.scrollTop = view.scrollHeight;
    } else {
      const row = Math.floor(view.scrollTop / LINE_HEIGHT);
      view.scrollTop += (Math.max(0, lines.indexOf(old[row]!)) - row) * LINE_HEIGHT;
    }
  }, [lines]);
  const height = box.current?.clientHeight ?? 600;
  const from = Math.max(0, Math.floor(top / LINE_HEIGHT) - 10);
  const shown = lines.slice(from, from + Math.ceil(height / LINE_HEIGHT) + 20);
  return (
    <div
      ref={box}
      class="log"
      role="log"
      aria-live="off"
      aria-label="Log lines"
      tabIndex={0}
      onScroll={(event) => {
        const view = event.currentTarget;
        atEnd.current = view.scrollTop + view.clientHeight > view.scrollHeight - LINE_HEIGHT;
        setTop(view.scrollTop);
      }}
    >
      <div style={{ height: `${lines.length * LINE_HEIGHT}px` }}>
        <div style={{ transform: `translateY(${from * LINE_HEIGHT}px)` }}>
          {shown.map((line) => (
            <div key={line} class={line.Stderr ? "err" : ""}>
              <time class="dim" dateTime={line.Time} title={line.Time}>
                {LOCAL_TIME.format(Date.parse(line.Time))}
              </time>{" "}
              <span class="from">{origin(line)}</span> {line.Text.replace(CONTROL, "")}
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}
