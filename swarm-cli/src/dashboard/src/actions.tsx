import { ask, type Question } from "./dialog";
import { edit, editNode, scaled } from "./edits";
import { accessField, accessQuery } from "./rollback-access";
import { nodeName, swarm } from "./swarm";
import type { Node, Service } from "./types";
import { alphabetic, imageOf, replicas } from "./words";

/** What people can change here. */

export function scale(service: Service): void {
  ask({
    title: `Scale ${service.Spec.Name}`,
    field: { label: "Replicas", numeric: true, value: String(replicas(service.Spec) ?? 0) },
    button: "Scale",
    request: (value) => scaled(service.ID, value),
  });
}

export function updateImage(service: Service): void {
  ask({
    title: `Update ${service.Spec.Name}`,
    body: <p>Tasks are replaced according to the service's update policy.</p>,
    field: { label: "Image", value: imageOf(service.Spec) },
    button: "Update",
    request: (image) =>
      edit(
        service.ID,
        (spec) => {
          spec.TaskTemplate.ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, Image: image };
        },
        { resolveImage: "1" },
      ),
  });
}

export function restart(service: Service): void {
  ask({
    title: `Restart all tasks of ${service.Spec.Name}?`,
    body: <p>Each task is replaced according to the service's update policy.</p>,
    button: "Restart",
    request: () => ({ path: `services/${service.ID}/restart` }),
  });
}

/** A job without a schedule runs again only after an update. */
export function force(service: Service): void {
  ask({
    title: `Run ${service.Spec.Name} again?`,
    button: "Run",
    request: () =>
      edit(service.ID, (spec) => {
        spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1;
      }),
  });
}

export function rollback(service: Service): void {
  ask({
    title: `Roll ${service.Spec.Name} back?`,
    body: <p>The service returns to its previous spec.</p>,
    field: accessField([service]),
    button: "Roll back",
    request: (access) => edit(service.ID, () => {}, { rollback: "previous", ...accessQuery(access) }),
  });
}

export function removeService(service: Service): void {
  ask({
    title: `Remove ${service.Spec.Name}?`,
    body: <p>This cannot be undone.</p>,
    button: "Remove",
    destroys: true,
    request: () => ({ method: "DELETE", path: `services/${service.ID}` }),
    done: () => {
      location.hash = "#/services";
    },
  });
}

/** From this feature level, a change of the availability moves local volumes. */
const DATA_SAFETY_LEVEL = 12;

const drainKeepsData = () => (swarm.info.Swarm?.Cluster?.FeatureLevel ?? 0) >= DATA_SAFETY_LEVEL;

/** The choice "default" only changes the node's availability. */
function drainedVolumes(): Question["field"] {
  const keepsData = drainKeepsData();
  return {
    label: "Local volumes",
    value: "default",
    choices: keepsData
      ? [
          ["default", "Move them with their tasks"],
          ["leave", "Leave them behind"],
        ]
      : [
          ["default", "Leave them behind"],
          ["move", "Move them with their tasks"],
        ],
  };
}

export function setAvailability(node: Node, name: string, availability: string): void {
  const titles: Record<string, string> = {
    drain: `Drain ${name}?`,
    pause: `Pause ${name}?`,
    active: `Activate ${name}?`,
  };
  ask({
    title: titles[availability]!,
    body: <p>{availability === "active" ? "The node accepts new tasks again." : "The node gets no new tasks."}</p>,
    field: availability === "drain" ? drainedVolumes() : undefined,
    button: { drain: "Drain", pause: "Pause", active: "Activate" }[availability]!,
    destroys: availability === "drain",
    request: (volumes) =>
      volumes === "move" || volumes === "leave"
        ? {
            path: `nodes/${node.ID}/drain`,
            body: volumes === "move" ? { MoveVolumes: true } : { LeaveVolumes: true, AllowPending: true },
          }
        : editNode(node.ID, (spec) => {
            spec.Availability = availability;
          }),
  });
}

/** The swarm does not know which managers serve a dashboard, but `swarm dashboard` works on each. */
function LostPage({ node }: { node: Node }) {
  const others = [...swarm.nodes.values()]
    .filter((each) => each.ID !== node.ID && each.ManagerStatus?.Reachability === "reachable")
    .map((each) => nodeName(each.ID))
    .sort(alphabetic);
  return (
    <p class="notice">
      <b>Warning:</b> This page is connected to this manager, and will stop working.
      {others.length > 0 && (
        <>
          {" "}
          Open the dashboard of another manager ({others.join(", ")}), or run <code>swarm dashboard</code> there.
        </>
      )}
    </p>
  );
}

export function setRole(node: Node, name: string, role: "manager" | "worker"): void {
  ask({
    title: role === "manager" ? `Promote ${name}?` : `Demote ${name}?`,
    body:
      role === "manager" ? (
        <p>The node will store the swarm's state, including secrets.</p>
      ) : (
        <>
          <p>The node's copy of the swarm's state is deleted.</p>
          {node.ID === swarm.info.Swarm?.NodeID && <LostPage node={node} />}
        </>
      ),
    button: role === "manager" ? "Promote" : "Demote",
    destroys: role === "worker",
    request: () =>
      editNode(node.ID, (spec) => {
        spec.Role = role;
      }),
  });
}
