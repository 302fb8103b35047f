import { get, type Request } from "./api";
import { ask, type Question } from "./dialog";
import { DrainPrediction } from "./prediction";
import { accessField, accessQuery } from "./rollback-access";
import { swarm } from "./swarm";
import type { Node, Service, ServiceSpec } from "./types";
import { count, imageOf, isWanted, replicas } from "./words";

/** What people can change here. Each change is made to the object as it is by then. */

async function latest<T>(kind: string, id: string): Promise<T> {
  const [found] = await get<T[]>(kind, { filters: { id: [id] } });
  if (!found) throw new Error("The object no longer exists.");
  return found;
}

export async function edit(
  id: string,
  change: (spec: ServiceSpec) => void,
  query: Record<string, string> = {},
): Promise<Request> {
  const service = await latest<Service>("services", id);
  change(service.Spec);
  return { path: `services/${id}/update`, query: { version: service.Version.Index, ...query }, body: service.Spec };
}

export function scale(service: Service): void {
  const now = replicas(service.Spec) ?? 0;
  ask({
    title: `Scale ${service.Spec.Name}`,
    field: {
      label: "Replicas",
      numeric: true,
      value: String(now),
      hint: (value) => {
        const less = now - Number(value);
        return less > 0 ? `${count(less, "task")} will be stopped.` : "";
      },
    },
    button: "Scale",
    request: (value) =>
      edit(service.ID, (spec) => {
        if (!/^\d+$/.test(value)) throw new Error("Replicas must be a whole number.");
        spec.Mode = { Replicated: { Replicas: Number(value) } };
      }),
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
  const tasks = (swarm.tasksOf.get(service.ID) ?? []).filter(isWanted).length;
  ask({
    title: `Remove ${service.Spec.Name}?`,
    body: <p>This stops {count(tasks, "task")} and removes the service. This cannot be undone.</p>,
    button: "Remove",
    destroys: true,
    request: () => ({ method: "DELETE", path: `services/${service.ID}` }),
    done: () => {
      location.hash = "#/services";
    },
  });
}

async function editNode(id: string, change: (spec: Node["Spec"]) => void): Promise<Request> {
  const node = await latest<Node>("nodes", id);
  change(node.Spec);
  return { path: `nodes/${id}/update`, query: { version: node.Version.Index }, body: node.Spec };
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
    hint: (volumes) =>
      ({
        leave: "Tasks start on other nodes without their volumes and host paths.",
        move: "Named volumes move instead, as the Volumes page will show. Bind mounts stay behind.",
      })[volumes] ?? "",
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
    body: <Consequence node={node} availability={availability} />,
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

function Consequence({ node, availability }: { node: Node; availability: string }) {
  const tasks = (swarm.tasksOn.get(node.ID) ?? []).filter(isWanted);
  if (availability === "pause") {
    return <p>The node gets no new tasks and keeps its {count(tasks.length, "task")}.</p>;
  }
  if (availability === "active") {
    return <p>The node accepts new tasks again. Tasks on other nodes are not moved.</p>;
  }
  return <DrainPrediction node={node.ID} />;
}

export function setRole(node: Node, name: string, role: "manager" | "worker"): void {
  const managers = [...swarm.nodes.values()].filter((each) => each.Spec.Role === "manager").length;
  const after = managers + (role === "manager" ? 1 : -1);
  const spare = Math.floor((after - 1) / 2);
  ask({
    title: role === "manager" ? `Promote ${name}?` : `Demote ${name}?`,
    body: (
      <p>
        {role === "manager"
          ? "The node will store the swarm's state, including secrets. "
          : "The node keeps its tasks; its copy of the swarm's state is deleted. "}
        The swarm will have {count(after, "manager")}
        {spare > 0 ? ` and tolerate the loss of ${spare}.` : " and no fault tolerance."}
      </p>
    ),
    button: role === "manager" ? "Promote" : "Demote",
    destroys: role === "worker",
    request: () =>
      editNode(node.ID, (spec) => {
        spec.Role = role;
      }),
  });
}
