import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { stream } from "./api";
import type { LogSource } from "./log-sources";
import { Empty, Search } from "./parts";
import { clock, count } from "./words";

const LINES_MAX = 5000;
const LINE_HEIGHT = 20;
const DRAW_MS = 80;
const HEADER_BYTES = 8;

interface Line {
  number: number;
  task: string;
  service: string;
  slot: number;
  time: string;
  text: string;
  stream: number;
}

/** Colours and cursor movements of terminals, and what else cannot be seen. */
const CONTROL = /\x1b\[[0-9;?]*[ -/]*[@-~]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)|[\x00-\x08\x0b-\x1f\x7f]/g;

/** Takes frames apart as they come: a byte for the stream, four for the length, the line. */
export async function* logLines(pieces: AsyncGenerator<Uint8Array>): AsyncGenerator<Line[]> {
  const decoder = new TextDecoder();
  let rest = new Uint8Array(0);
  let number = 0;
  for await (const piece of pieces) {
    const bytes = new Uint8Array(rest.length + piece.length);
    bytes.set(rest);
    bytes.set(piece, rest.length);
    const view = new DataView(bytes.buffer);
    const found: Line[] = [];
    let at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      const end = at + HEADER_BYTES + view.getUint32(at + 4);
      if (end > bytes.length) break;
      const text = decoder.decode(bytes.subarray(at + HEADER_BYTES, end));
      found.push(parse(text, bytes[at]!, number++));
      at = end;
    }
    rest = bytes.slice(at);
    if (found.length > 0) yield found;
  }
}

/** "time key=value,key=value text"; errors of the stream itself have neither. */
function parse(text: string, from: number, number: number): Line {
  const parts = /^(\S+) (\S*) ([^]*)$/.exec(text.replace(/\r?\n$/, ""));
  if (from > 2 || !parts) {
    return { number, task: "", service: "", slot: 0, time: "", text: text.trimEnd(), stream: from };
  }
  const task = /com\.docker\.swarm\.task\.id=([a-z0-9]+)/.exec(parts[2]!)?.[1] ?? "";
  const service = /com\.docker\.swarm\.service\.id=([a-z0-9]+)/.exec(parts[2]!)?.[1] ?? "";
  const slot = Number(/dev\.swarm\.task\.slot=(\d+)/.exec(parts[2]!)?.[1] ?? 0);
  return { number, task, service, slot, time: parts[1]!, text: parts[3]!.replace(CONTROL, ""), stream: from };
}

/** Each node tells its past at once, so they come one after the other. */
function inOrder(lines: Line[]): Line[] {
  const isSorted = lines.every((line, at) => at === 0 || lines[at - 1]!.time <= line.time);
  return isSorted
    ? lines
    : lines.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : a.number - b.number));
}

export function Logs({ source }: { source: LogSource }) {
  const [all, setAll] = useState<Line[]>([]);
  const [ended, setEnded] = useState("");
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState("");
  const [again, setAgain] = useState(0);

  useEffect(() => {
    const abort = new AbortController();
    let waiting: Line[] = [];
    let timer = 0;
    const draw = (): void => {
      timer = 0;
      const fresh = waiting;
      waiting = [];
      setAll((lines) => inOrder([...lines, ...fresh]).slice(-LINES_MAX));
    };
    const read = async (): Promise<void> => {
      const query = {
        ...{ follow: true, stdout: true, stderr: true, timestamps: true, details: true, kept: true },
        ...source.query(),
      };
      for await (const lines of logLines(
        stream(source.path, query, abort.signal),
      )) {
        for (const line of lines) {
          const text = source.format ? source.format(line.text) : line.text;
          if (text !== undefined) waiting.push({ ...line, text });
        }
        timer ||= window.setTimeout(draw, DRAW_MS);
      }
      setEnded("The log stream ended.");
    };
    setAll([]);
    setEnded("");
    read().catch((failure: Error) => {
      if (!abort.signal.aborted) setEnded(failure.message);
    });
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [source.path, again]);

  const { choice } = source;
  const wanted = text.toLowerCase();
  const shown = all.filter(
    (line) => (!chosen || choice?.idOf(line) === chosen) && (!wanted || line.text.toLowerCase().includes(wanted)),
  );
  return (
    <section aria-label="Logs">
      <div class="tools">
        <Search label="Filter lines" value={text} set={setText} />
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
        <span class="dim">
          {shown.length < all.length && `${shown.length} of `}
          {count(all.length, "line")}
        </span>
      </div>
      {source.downNodes?.map((node) => (
        <p key={node} class="notice">
          Node {node} is down, so its lines are missing.
        </p>
      ))}
      {ended && (
        <p role="status" class="notice">
          {ended} <button onClick={() => setAgain(again + 1)}>Reconnect</button>
        </p>
      )}
      {shown.length === 0 ? (
        <Empty title={all.length === 0 ? "No log lines yet." : "None of these recent lines matches."} />
      ) : (
        <Scroll lines={shown} origin={source.origin} />
      )}
    </section>
  );
}

/** Stays at the end while one is there; only lines in sight are drawn. */
function Scroll({ lines, origin }: { lines: Line[]; origin: LogSource["origin"] }) {
  const box = useRef<HTMLDivElement>(null);
  const atEnd = useRef(true);
  const [top, setTop] = useState(0);
  useLayoutEffect(() => {
    const view = box.current;
    if (view && atEnd.current) view.scrollTop = view.scrollHeight;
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
            <div key={line.number} class={line.stream > 1 ? "err" : ""}>
              <span class="dim">{line.time && clock(Date.parse(line.time))}</span>{" "}
              <span class="from">{origin(line)}</span> {line.text}
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}
