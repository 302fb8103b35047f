import { get } from "./api";
import { choose } from "./choose";
import { ask } from "./dialog";

/** Identifies a named volume on one node. */
export interface CopyReference {
  Name: string;
  NodeID: string;
  NodeName: string;
}

const path = (volume: string): string => `swarm/volumes/${encodeURIComponent(volume)}`;

interface NodeChoice {
  NodeID?: string;
  Text: string;
  Refused?: boolean;
}

/** The response of GET /swarm/volumes?choices=1. */
interface Choices {
  Destinations?: NodeChoice[];
  Resolutions?: NodeChoice[];
}

const textOf = ({ Text, Refused }: NodeChoice): string => (Refused ? `${Text} (not possible)` : Text);

export function moveCopy({ Name, NodeID, NodeName }: CopyReference): void {
  const question = {
    title: `Move ${Name} from ${NodeName}`,
    body: (
      <p>
        The data is copied while its tasks run. The tasks then stop, and restart on the destination
        with all their volumes. The old copy stays until you remove it.
      </p>
    ),
    button: "Move",
  };
  void choose(question, "Destination", async () => {
    const { Destinations = [] } = await get<Choices>("swarm/volumes", { name: Name, node: NodeID, choices: 1 });
    return Destinations.map((choice) => ({
      text: textOf(choice),
      request: { path: `${path(Name)}/move`, query: { node: NodeID }, body: { Destination: choice.NodeID } },
    }));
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

export function resolve(volume: string): void {
  const question = {
    title: `Resolve ${volume}`,
    body: <p>The tasks use only the data that you keep. The other copies stay on their nodes.</p>,
    button: "Resolve",
    destroys: true,
  };
  void choose(question, "Data to keep", async () => {
    const { Resolutions = [] } = await get<Choices>("swarm/volumes", { name: volume, choices: 1 });
    return Resolutions.map((choice) => ({
      text: textOf(choice),
      request: { path: `${path(volume)}/resolve`, body: { KeepNode: choice.NodeID ?? "" } },
    }));
  });
}
