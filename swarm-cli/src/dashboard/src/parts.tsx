import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { parseRoute } from "./route";
import { useStates } from "./states";
import { listen, nodeName, serviceNamed, swarm, type Swarm } from "./swarm";
import type { Task } from "./types";
import { ago, isOver, isUnreachable, isWanted, look, type Look } from "./words";

/** Pieces that several views are made of. */

/** The swarm, and another drawing whenever it changes. */
export function useSwarm(): Swarm {
  const [, draw] = useState(0);
  useEffect(() => listen(() => draw((count) => count + 1)), []);
  return swarm;
}

/** Draws again every few seconds, for texts like "3 min ago". */
export function useClock(everyMs = 5000): void {
  const [, draw] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => draw((count) => count + 1), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
}

export function useRoute(): string[] {
  const read = (): string[] => parseRoute(location.hash);
  const [route, setRoute] = useState(read);
  useEffect(() => {
    const changed = (): void => setRoute(read());
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  return route;
}

export function Link(props: { to: string; children: ComponentChildren; class?: string }) {
  return (
    <a href={`#/${props.to}`} class={props.class}>
      {props.children}
    </a>
  );
}

export const LOOKS: Record<Look, string> = {
  running: "running",
  starting: "starting",
  waiting: "waiting",
  failed: "failed",
  leaving: "stopping or stopped",
  complete: "complete",
};

export function State(props: { look: Look; children?: ComponentChildren }) {
  return (
    <span class="state">
      <i class={`cell ${props.look}`} aria-hidden="true" />
      {props.children ?? LOOKS[props.look]}
    </span>
  );
}

export function TaskState({ task }: { task: Task }) {
  useStates();
  if (isUnreachable(task)) return <State look={look(task)}>unreachable</State>;
  return (
    <State look={look(task)}>
      {isOver(task) || isWanted(task) ? task.state : `${task.state}, marked for shutdown`}{" "}
      <span class="dim">{ago(task.since)}</span>
    </State>
  );
}

export function NodeLink({ id }: { id: string }) {
  return id ? <Link to={`nodes/${id}`}>{nodeName(id)}</Link> : <span class="dim">no node</span>;
}

/** Links to a service by its name. The service may no longer exist. */
export function ServiceName({ name }: { name: string }) {
  const service = serviceNamed(name);
  return service ? <Link to={`services/${service.ID}`}>{name}</Link> : <span class="dim">{name}</span>;
}

export function Tabs(props: { label: string; page: string; of: Record<string, string>; current: string }) {
  return (
    <nav class="tabs" aria-label={props.label}>
      {Object.entries(props.of).map(([tab, title]) => (
        <a key={tab} href={`#/${props.page}/${tab}`} aria-current={tab === props.current ? "page" : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

export function Empty(props: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p>{props.title}</p>
      {props.children && <p class="dim">{props.children}</p>}
    </div>
  );
}

/** The page for an address that names no object. */
export function Missing(props: { kind: string; name: string; list: string }) {
  return (
    <Empty title={`There is no ${props.kind} "${props.name}".`}>
      It may have been removed. <Link to={props.list}>Show all {props.kind}s</Link>
    </Empty>
  );
}

export function Labels({ of }: { of?: Record<string, string> | null }) {
  const labels = Object.entries(of ?? {});
  if (labels.length === 0) return <span class="dim">none</span>;
  return (
    <span class="labels">
      {labels.map(([key, value]) => (
        <code key={key}>
          {key}
          {value && `=${value}`}
        </code>
      ))}
    </span>
  );
}

export function Meter(props: { of: string; used: number; total: number; text: string }) {
  const share = props.total > 0 ? Math.min(1, props.used / props.total) : 0;
  return (
    <span class="meter">
      <span>{props.text}</span>
      <meter min={0} max={1} high={0.9} value={share} aria-label={props.of} />
    </span>
  );
}

export type Fact = [name: string, value: ComponentChildren];

export function Facts(props: { of: Fact[] }) {
  return (
    <dl class="facts">
      {props.of.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A field that filters what is below it. */
export function Search(props: { label: string; value: string; set: (value: string) => void }) {
  return (
    <input
      type="search"
      class="search"
      placeholder={props.label}
      aria-label={props.label}
      value={props.value}
      onInput={(event) => props.set(event.currentTarget.value)}
    />
  );
}

/** As the style sheet has it: there rows need a second line. */
const NARROW = matchMedia("(max-width: 720px)");

/** Rows of one height of which only those in sight are drawn. Scrolls with the page. */
export function Rows<T>(props: {
  label: string;
  of: T[];
  heights: [wide: number, narrow: number];
  id: (item: T) => string;
  row: (item: T) => JSX.Element;
}) {
  const MARGIN = 12;
  const list = useRef<HTMLUListElement>(null);
  const [first, setFirst] = useState(0);
  const [narrow, setNarrow] = useState(NARROW.matches);
  const height = props.heights[narrow ? 1 : 0];
  const visible = Math.ceil(innerHeight / height) + 2 * MARGIN;
  useEffect(() => {
    const look = (): void => {
      setNarrow(NARROW.matches);
      const above = -(list.current?.getBoundingClientRect().top ?? 0);
      // In steps, so that not every pixel is another drawing.
      const row = Math.floor(above / height / MARGIN) * MARGIN - MARGIN;
      setFirst(Math.max(0, row));
    };
    look();
    addEventListener("scroll", look, { passive: true });
    addEventListener("resize", look);
    return () => {
      removeEventListener("scroll", look);
      removeEventListener("resize", look);
    };
  }, [height, props.of.length]);
  const from = Math.min(first, Math.max(0, props.of.length - visible));
  const shown = props.of.slice(from, from + visible + MARGIN);
  return (
    <ul
      ref={list}
      class="rows"
      aria-label={props.label}
      style={{
        paddingTop: `${from * height}px`,
        paddingBottom: `${(props.of.length - from - shown.length) * height}px`,
      }}
    >
      {shown.map((item, at) => (
        <li
          key={props.id(item)}
          style={{ height: `${height}px` }}
          aria-setsize={props.of.length}
          aria-posinset={from + at + 1}
        >
          {props.row(item)}
        </li>
      ))}
    </ul>
  );
}
