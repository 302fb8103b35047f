import { useState } from "preact/hooks";
import { setAvailability, setRole } from "./actions";
import { labelTexts } from "./filter";
import { UsageGraphs } from "./graphs";
import { Empty, Facts, Labels, Link, Meter, Missing, Search, useClock, useSwarm } from "./parts";
import { ObjectProblems } from "./problems";
import { StatePill } from "./state-pill";
import { isTroubled } from "./state-report";
import { useStates } from "./states";
import { Table } from "./table";
import { TaskTable } from "./tasks";
import { mayAct, nodeName, swarm } from "./swarm";
import type { Node, Task } from "./types";
import { type Sample, Used, useNodeUsage } from "./usage";
import { alphabetic, bytes, count, cpus, isOver, isUnreachable, isWanted } from "./words";

/** What sets a node apart, in a word or two. */
export function NodeTag({ node }: { node: Node }) {
  const manager = node.ManagerStatus;
  const state = useStates().nodes.get(node.ID);
  const hidesAvailability = isTroubled(state) || !state;
  return (
    <span class="tags">
      {manager && (
        <span class={`tag ${manager.Reachability === "reachable" ? "" : "bad"}`}>
          {manager.Leader
            ? "leader"
            : manager.Reachability === "reachable"
              ? "manager"
              : "manager, unreachable"}
        </span>
      )}
      <StatePill of={state} />
      {hidesAvailability && node.Spec.Availability !== "active" && (
        <span class="tag warn">{node.Spec.Availability}</span>
      )}
    </span>
  );
}

function used(tasks: Task[]): { cpu: number; memory: number; running: number } {
  const held = tasks.filter((task) => !isOver(task));
  return {
    cpu: held.reduce((sum, task) => sum + task.cpu, 0),
    memory: held.reduce((sum, task) => sum + task.memory, 0),
    running: held.filter((task) => isWanted(task) && !isUnreachable(task)).length,
  };
}

function Room({ node, usage }: { node: Node; usage?: Sample | string }) {
  const { cpu, memory } = used(swarm.tasksOn.get(node.ID) ?? []);
  const total = node.Description?.Resources;
  return (
    <>
      <span class="resource">
        <Used of={usage} resource="NanoCPUs" />
        <Meter
          of="CPU reserved"
          used={cpu}
          total={total?.NanoCPUs ?? 0}
          text={`${cpus(cpu).replace(" CPU", "")} of ${cpus(total?.NanoCPUs ?? 0)} reserved`}
        />
      </span>
      <span class="resource">
        <Used of={usage} resource="MemoryBytes" />
        <Meter
          of="Memory reserved"
          used={memory}
          total={total?.MemoryBytes ?? 0}
          text={`${bytes(memory)} of ${bytes(total?.MemoryBytes ?? 0)} reserved`}
        />
      </span>
    </>
  );
}

const amount = (of: Sample | string | undefined, resource: "NanoCPUs" | "MemoryBytes"): number =>
  typeof of === "object" ? (of.Usage?.[resource] ?? 0) : 0;

const keywords = ({ Spec, Status }: Node): string[] => [
  Spec.Role,
  Spec.Availability,
  Status.State,
  Status.Addr ?? "",
  ...labelTexts(Spec.Labels),
];

export function Nodes() {
  const { nodes } = useSwarm();
  const usage = useNodeUsage();
  const [text, setText] = useState("");
  const sorted = [...nodes.values()].sort((a, b) => alphabetic(nodeName(a.ID), nodeName(b.ID)));
  return (
    <>
      <header class="head">
        <h1>Nodes</h1>
        <Search label="Filter by name, label or state" value={text} set={setText} />
      </header>
      <Table
        label="Nodes"
        layout="node-row"
        columns={[
          ["Name", (node) => nodeName(node.ID)],
          ["Tasks", (node) => used(swarm.tasksOn.get(node.ID) ?? []).running],
          ["CPU", (node) => amount(usage(node.ID), "NanoCPUs")],
          ["Memory", (node) => amount(usage(node.ID), "MemoryBytes")],
        ]}
        of={sorted}
        filter={{ text, keywords }}
        heights={[64, 120]}
        id={(node) => node.ID}
        row={(node) => (
          <div class="row node-row">
            <span class="node-name">
              <Link to={`nodes/${node.ID}`}>{nodeName(node.ID)}</Link> <NodeTag node={node} />
            </span>
            <span class="dim">
              {count(used(swarm.tasksOn.get(node.ID) ?? []).running, "task")}
            </span>
            <Room node={node} usage={usage(node.ID)} />
          </div>
        )}
      />
    </>
  );
}

export function NodePage({ id }: { id: string }) {
  const { nodes, tasksOn } = useSwarm();
  const states = useStates();
  const usage = useNodeUsage(id);
  useClock();
  const node = nodes.get(id);
  if (!node) return <Missing kind="node" name={id} list="nodes" />;
  const name = nodeName(id);
  const tasks = [...(tasksOn.get(id) ?? [])].sort(
    (a, b) => Number(isOver(a)) - Number(isOver(b)) || b.since - a.since,
  );
  const description = node.Description;
  const set = (availability: string) => () => setAvailability(node, name, availability);
  return (
    <>
      <header class="head">
        <h1>{name}</h1>
        <NodeTag node={node} />
        {mayAct("admin") && (
          <div class="buttons">
            {node.Spec.Availability !== "active" && <button onClick={set("active")}>Activate</button>}
            {node.Spec.Availability !== "pause" && <button onClick={set("pause")}>Pause</button>}
            {node.Spec.Availability !== "drain" && <button onClick={set("drain")}>Drain</button>}
            {node.Spec.Role === "worker" ? (
              <button onClick={() => setRole(node, name, "manager")}>Promote</button>
            ) : (
              <button onClick={() => setRole(node, name, "worker")}>Demote</button>
            )}
          </div>
        )}
      </header>
      <ObjectProblems of={states.nodes.get(id)} />
      <Facts
        of={[
          ["Connection", `${node.Status.State}${node.Status.Message ? `: ${node.Status.Message}` : ""}`],
          ["Address", node.ManagerStatus?.Addr ?? node.Status.Addr ?? "unknown"],
          ["Resources", <Room node={node} usage={usage(id)} />],
          ["Engine", description?.Engine?.EngineVersion ?? "unknown"],
          ["Platform", `${description?.Platform?.OS}/${description?.Platform?.Architecture}`],
          ["Labels", <Labels of={node.Spec.Labels} />],
          ["Engine labels", <Labels of={description?.Engine?.Labels} />],
          ["ID", <code>{id}</code>],
        ]}
      />
      <UsageGraphs of={usage(id)} />
      <h2>Tasks</h2>
      {tasks.length === 0 ? (
        <Empty title="No tasks on this node." />
      ) : (
        <TaskTable tasks={tasks} of="service" />
      )}
    </>
  );
}
