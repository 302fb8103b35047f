import { useRef, useState } from "preact/hooks";
import { get } from "./api";
import { useFetched } from "./fetched";
import { FullText } from "./full-text";
import { Empty, Search } from "./parts";
import { Table } from "./table";
import { date } from "./words";

/** An entry in the response of GET /swarm/events. */
interface HistoryEvent {
  ID: string;
  Time: string;
  FirstTime: string;
  Count: number;
  Kind: string;
  Object: string;
  User: string;
  Message: string;
  TaskID: string;
  Node: string;
}

const POLL_MS = 2000;

/** As many as the managers keep. */
const EVENTS_MAX = 5000;

/** Reads the history once, and then only its changes. The newest event comes first. */
function useHistory() {
  const known = useRef({ cursor: 0, events: [] as HistoryEvent[] });
  return useFetched(
    "events",
    async () => {
      const { Cursor, Events } = await get<{ Cursor: number; Events: HistoryEvent[] }>("swarm/events", {
        after: known.current.cursor,
      });
      const repeated = new Set(Events.map((event) => event.ID));
      const older = known.current.events.filter((event) => !repeated.has(event.ID));
      known.current = { cursor: Cursor, events: [...Events.reverse(), ...older].slice(0, EVENTS_MAX) };
      return known.current.events;
    },
    POLL_MS,
  );
}

function details({ Message, Count, FirstTime, TaskID, Node }: HistoryEvent): string {
  const notes = [
    Count > 1 && `${Count} times since ${date(FirstTime)}`,
    TaskID && `${Count > 1 ? "last task" : "task"} ${TaskID.slice(0, 12)} on ${Node}`,
  ].filter(Boolean);
  return notes.length === 0 ? Message : `${Message} [${notes.join(", ")}]`;
}

export function Events() {
  const { value: events, error } = useHistory();
  const [text, setText] = useState("");
  return (
    <>
      <header class="head">
        <h1>Events</h1>
        <Search label="Filter by event, object, user or details" value={text} set={setText} />
      </header>
      {error && (
        <p class="notice" role="alert">
          {error}
        </p>
      )}
      {events?.length === 0 && <Empty title="No events in the last week." />}
      {events && (
        <Table
          label="Events"
          layout="event-row"
          columns={[
            ["Time", (event) => Date.parse(event.Time)],
            ["Event", (event) => event.Kind],
            ["Object", (event) => event.Object],
            ["User", (event) => event.User],
            ["Details", details],
          ]}
          of={events}
          filter={{ text }}
          heights={[32, 76]}
          id={(event) => event.ID}
          row={(event) => (
            <div class="row event-row">
              <time class="dim clip">{date(event.Time)}</time>
              <span class="clip">{event.Kind}</span>
              <span class="clip" title={event.Object}>
                {event.Object}
              </span>
              <span class="clip" title={event.User}>
                {event.User}
              </span>
              <FullText class="dim" text={details(event)} />
            </div>
          )}
        />
      )}
    </>
  );
}
