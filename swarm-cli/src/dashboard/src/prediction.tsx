import { persist, postForReply } from "./api";
import { useFetched } from "./fetched";
import { count } from "./words";

/** The response of POST /swarm/whatif. */
interface Prediction {
  IncompleteReason?: string;
  Errors: { Message: string }[];
  Changes: { Task: string; Action: string; To: string }[];
  Pending: { Task: string; Reason: string; AlreadyPending: boolean }[];
  VolumesLeft: { Task: string; Volumes: string[] }[];
}

type Row = [task: string, detail: string];

const ROWS_MAX = 100;

/** Shows what `swarm whatif --drain` predicts for a node. */
export function DrainPrediction({ node }: { node: string }) {
  const { value, error } = useFetched(node, () =>
    persist(() => postForReply<Prediction>("swarm/whatif", { Drain: [node] })),
  );
  const problem = error ?? value?.IncompleteReason ?? value?.Errors[0]?.Message;
  return (
    <div aria-live="polite">
      {problem ? (
        <p class="refusal">Cannot predict the result of the drain: {problem}</p>
      ) : value ? (
        <Outcome of={value} />
      ) : (
        <p class="dim">Checking where the node's tasks would run…</p>
      )}
    </div>
  );
}

function Outcome({ of }: { of: Prediction }) {
  const pending = of.Pending.filter((task) => !task.AlreadyPending).map(
    (task): Row => [task.Task, task.Reason],
  );
  const volumes = of.VolumesLeft.map((left): Row => [left.Task, left.Volumes.join(", ")]);
  const moved = of.Changes.filter((change) => change.To).map(
    (change): Row => [change.Task, `to ${change.To}`],
  );
  const stopped = of.Changes.filter((change) => change.Action === "stop").map(
    (change): Row => [change.Task, "global service"],
  );
  if (pending.length + volumes.length + moved.length + stopped.length === 0) {
    return <p>No task would move or stop. The node will get no new tasks.</p>;
  }
  return (
    <>
      <Tasks would="not run" rows={pending} warning />
      <Tasks would="leave a local volume behind" rows={volumes} warning />
      <Tasks would="move" rows={moved} />
      <Tasks would="stop" rows={stopped} />
    </>
  );
}

function Tasks({ would, rows, warning }: { would: string; rows: Row[]; warning?: boolean }) {
  if (rows.length === 0) return null;
  const title = `${count(rows.length, "task")} would ${would}`;
  return (
    <>
      <p class={warning ? "refusal" : undefined}>{title}:</p>
      <ul class="moves" aria-label={title} tabIndex={0}>
        {rows.slice(0, ROWS_MAX).map(([task, detail]) => (
          <li key={task}>
            {task} <span class="dim">{detail}</span>
          </li>
        ))}
        {rows.length > ROWS_MAX && <li class="dim">and {rows.length - ROWS_MAX} more</li>}
      </ul>
    </>
  );
}
