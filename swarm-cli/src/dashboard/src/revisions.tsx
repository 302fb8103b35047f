import { useState } from "preact/hooks";
import { get } from "./api";
import { useFetched } from "./fetched";
import { ago } from "./words";

/** An element of the response of GET /stacks/{name}/revisions. */
interface Revision {
  Revision: number;
  CreatedAt: string;
  Status: string;
  Current: boolean;
  Description: string;
  User?: string;
  Changes?: string[];
}

/** The event stream does not report revisions. */
const REFRESH_MS = 5000;

/** Lists a stack's revisions, newest first. They are loaded only while the list is open. */
export function Revisions({ stack }: { stack: string }) {
  const [open, setOpen] = useState(false);
  return (
    <details class="revisions" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Revisions</summary>
      {open && <History stack={stack} />}
    </details>
  );
}

function History({ stack }: { stack: string }) {
  const { value, error } = useFetched(
    stack,
    () => get<Revision[]>(`stacks/${encodeURIComponent(stack)}/revisions`),
    REFRESH_MS,
  );
  if (error) return <p class="refusal">Cannot load the revisions: {error}</p>;
  if (!value) return <p class="dim">Loading…</p>;
  if (value.length === 0) {
    return (
      <p class="dim">
        No revisions yet. <code>swarm stack deploy</code> records them.
      </p>
    );
  }
  return (
    <ul class="rows" aria-label={`Revisions of ${stack}`}>
      {[...value].reverse().map((revision) => (
        <li key={revision.Revision}>
          <div class="row revision-row">
            <span>
              <b>{revision.Revision}</b> {revision.Description}{" "}
              {revision.User && <span class="dim">by {revision.User} </span>}
              <span class="tags">
                {revision.Current && <span class="tag">current</span>}
                <span class={revision.Status === "failed" ? "tag bad" : "tag"}>
                  {revision.Status}
                </span>
              </span>
            </span>
            <time class="dim" dateTime={revision.CreatedAt}>
              {ago(Date.parse(revision.CreatedAt))}
            </time>
            <span class="dim">{revision.Changes?.join(", ")}</span>
          </div>
        </li>
      ))}
    </ul>
  );
}
