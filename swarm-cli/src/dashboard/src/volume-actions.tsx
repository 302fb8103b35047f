import { ask, type Choice } from "./dialog";
import { nodeName, swarm } from "./swarm";
import { alphabetic } from "./words";

/** Identifies a named volume on one node. */
export interface CopyReference {
  Name: string;
  NodeID: string;
  NodeName: string;
}

const path = (volume: string): string => `swarm/volumes/${encodeURIComponent(volume)}`;

export function moveCopy({ Name, NodeID, NodeName }: CopyReference): void {
  const choices = [...swarm.nodes.keys()]
    .filter((id) => id !== NodeID)
    .map((id): Choice => [id, nodeName(id)])
    .sort((a, b) => alphabetic(a[1], b[1]));
  ask({
    title: `Move ${Name} from ${NodeName}`,
    body: (
      <p>
        The data is copied while its tasks run. The tasks then stop, and restart on the destination
        with all their volumes. The old copy stays until you remove it.
      </p>
    ),
    field: { label: "Destination", value: choices[0]?.[0] ?? "", choices },
    button: "Move",
    request: (Destination) => ({ path: `${path(Name)}/move`, query: { node: NodeID }, body: { Destination } }),
  });
}

export function cancelMove({ Name, NodeID, NodeName }: CopyReference): void {
  ask({
    title: `Cancel the move of ${Name}?`,
    body: <p>The volume and its tasks stay on {NodeName}.</p>,
    button: "Cancel the move",
    request: () => ({ path: `${path(Name)}/cancel-move`, query: { node: NodeID }, body: {} }),
  });
}

export function removeCopy({ Name, NodeID, NodeName }: CopyReference): void {
  ask({
    title: `Remove ${Name} from ${NodeName}?`,
    body: <p>This deletes the data of this copy. This cannot be undone.</p>,
    button: "Remove",
    destroys: true,
    request: () => ({ method: "DELETE", path: path(Name), query: { node: NodeID } }),
  });
}

/** Asks whether to accept the copy in use or to return to `other`, the copy on another node. */
export function resolve(volume: string, other?: Choice, done?: () => void): void {
  const choices: Choice[] = [["", "The copy in use"]];
  if (other) choices.push([other[0], `The copy on ${other[1]}`]);
  ask({
    title: `Resolve ${volume}`,
    field: {
      label: "Data to keep",
      value: "",
      choices,
    },
    button: "Resolve",
    request: (KeepNode) => ({ path: `${path(volume)}/resolve`, body: { KeepNode } }),
    done,
  });
}
