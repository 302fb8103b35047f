import { FullText } from "./full-text";
import { Link, NodeLink, TaskState, useSwarm } from "./parts";
import { nodeName } from "./swarm";
import { type Column, Table } from "./table";
import type { Task } from "./types";
import { isOver, isUnreachable, taskName, why } from "./words";

/** A task on a line: which, where or of what, how it is and why. */
function TaskRow({ task, of }: { task: Task; of: "node" | "service" }) {
  const name = taskName(task, nodeName);
  return (
    <div class={`row task-row ${isOver(task) ? "over" : ""}`}>
      <span class="task-name" title={task.id}>
        {of === "service" ? <Link to={`services/${task.service}`}>{name}</Link> : name}{" "}
        <CanaryTag task={task} />
      </span>
      {of === "node" && (
        <span>
          <NodeLink id={task.node} />
        </span>
      )}
      <TaskState task={task} />
      <FullText class="why" text={why(task)} />
    </div>
  );
}

/** A promotion changes the service, but not its tasks. */
export function CanaryTag({ task }: { task: Task }) {
  const slots = useSwarm().services.get(task.service)?.UpdateStatus?.Canary?.Slots;
  return !isOver(task) && slots?.includes(task.slot) ? <span class="tag">canary</span> : null;
}

const COLUMNS: Column<Task>[] = [
  ["Task", (task) => taskName(task, nodeName)],
  ["Node", (task) => nodeName(task.node)],
  ["State", (task) => (isUnreachable(task) ? "unreachable" : task.state)],
  ["Reason", why],
];

export function TaskTable({ tasks, of }: { tasks: Task[]; of: "node" | "service" }) {
  return (
    <Table
      label="Tasks"
      layout="task-row"
      columns={COLUMNS.filter(([heading]) => of === "node" || heading !== "Node")}
      of={tasks}
      heights={[44, 62]}
      id={(task) => task.id}
      row={(task) => <TaskRow task={task} of={of} />}
    />
  );
}
