import { get } from "./api";
import { ask } from "./dialog";
import { useFetched } from "./fetched";
import { accessField, accessQuery } from "./rollback-access";
import { mayOperate, swarm } from "./swarm";
import { Table } from "./table";
import { ago, stackOf } from "./words";

/** An element of the response of GET /stacks/{name}/revisions. */
interface Revision {
  Revision: number;
  CreatedAt: string;
  Status: string;
  Current: boolean;
  Description: string;
  User?: string;
  Interruption?: string;
  Changes?: string[];
  Services?: { Name: string; Differences?: string[] }[];
}

/** The event stream does not report revisions. */
const REFRESH_MS = 5000;

/** Without a number, the leader picks the last good revision. */
export function rollBack(stack: string, Revision?: number): void {
  ask({
    title: `Roll ${stack} back${Revision ? ` to revision ${Revision}` : ""}?`,
    body: (
      <p>
        The services return to {Revision ? "that" : "the last good"} revision. Volumes stay as they
        are, and jobs do not run again.
      </p>
    ),
    field: accessField([...swarm.services.values()].filter((one) => stackOf(one.Spec.Labels) === stack)),
    button: "Roll back",
    request: (access) => ({
      path: `stacks/${encodeURIComponent(stack)}/rollback`,
      query: accessQuery(access),
      body: { Revision },
    }),
  });
}

/** Lists a stack's revisions, newest first. */
export function Revisions({ stack }: { stack: string }) {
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
    <Table
      label={`Revisions of ${stack}`}
      layout="revision-row"
      columns={[
        ["Revision", (revision) => revision.Revision],
        ["Created", (revision) => Date.parse(revision.CreatedAt)],
        ["Differences"],
      ]}
      of={[...value].reverse()}
      id={(revision) => String(revision.Revision)}
      row={(revision) => <Row stack={stack} revision={revision} />}
    />
  );
}

function Row({ stack, revision }: { stack: string; revision: Revision }) {
  const status = revision.Interruption ?? revision.Status;
  return (
    <div class="row revision-row">
      <span>
        <b>{revision.Revision}</b> {revision.Description}{" "}
        {revision.User && <span class="dim">by {revision.User} </span>}
        <span class="tags">
          {revision.Current && <span class="tag">current</span>}
          <span class={status === "failed" ? "tag bad" : "tag"}>{status}</span>
        </span>
      </span>
      <time class="dim" dateTime={revision.CreatedAt}>
        {ago(Date.parse(revision.CreatedAt))}
      </time>
      <span>
        {revision.Changes?.map((change) => (
          <span key={change} class="line">
            {change}{" "}
            <span class="dim">
              {revision.Services?.find(({ Name }) => change === `updated ${Name}`)?.Differences?.join(", ")}
            </span>
          </span>
        ))}
      </span>
      {!revision.Current && mayOperate(stack) && (
        <button onClick={() => rollBack(stack, revision.Revision)}>Roll back to {revision.Revision}</button>
      )}
    </div>
  );
}
