import { useState } from "preact/hooks";
import { get } from "./api";
import { ClusterVolumes } from "./cluster-volumes";
import { useFetched } from "./fetched";
import { Empty, Link, ServiceName, State } from "./parts";
import { PageProblems } from "./problems";
import { mayAct, swarm } from "./swarm";
import { Table } from "./table";
import { cancelMove, type CopyReference, moveCopy, removeCopy, resolve } from "./volume-actions";
import { bytes, type Look } from "./words";

interface Move {
  DestinationNodeName: string;
  Ended: boolean;
  Message: string;
  SentBytes: number;
  /** 0 if unknown. */
  TotalBytes: number;
}

/** A named volume on one node, in the response of GET /swarm/volumes. */
interface Copy extends CopyReference {
  State: string;
  Driver: string;
  Services: string[];
  ConflictsWith?: string;
  Notes?: string[];
  Actions?: string[];
  /** Absent unless it was requested and the node measured it. */
  SizeBytes?: number;
  Move?: Move;
}

interface VolumeList {
  Volumes: Copy[];
  Warnings: string[];
}

const PAGE_REFRESH_MS = 3_000;

const STATE_LOOKS: Record<string, Look> = {
  current: "running",
  shared: "running",
  "left-behind": "waiting",
  incomplete: "failed",
  missing: "failed",
  conflicting: "failed",
};

const ACTIONS: Record<string, [text: string, run: (copy: Copy) => void]> = {
  move: ["Move", moveCopy],
  "cancel-move": ["Cancel move", cancelMove],
  resolve: ["Resolve", (copy) => resolve(copy.Name)],
  remove: ["Remove", removeCopy],
};

const keyOf = (copy: Copy): string => `${copy.Name} ${copy.NodeID}`;

export function Volumes() {
  const { value, error } = useFetched("", () => get<VolumeList>("swarm/volumes"), PAGE_REFRESH_MS);
  // Measuring visits every file, so it happens once per click and not with each refresh.
  const [clicks, setClicks] = useState(0);
  const sizes = useFetched(String(clicks), async () =>
    clicks > 0 ? get<VolumeList>("swarm/volumes", { sizes: 1 }) : undefined,
  );
  const measuring = clicks > 0 && !sizes.value && sizes.error === undefined;
  return (
    <>
      <header class="head">
        <h1>Volumes</h1>
        <div class="buttons">
          <button disabled={measuring} onClick={() => setClicks(clicks + 1)}>
            {measuring ? "Measuring…" : "Measure sizes"}
          </button>
        </div>
      </header>
      <PageProblems page="volumes" />
      {sizes.error && <p class="notice">Cannot measure the volumes: {sizes.error}</p>}
      {error !== undefined ? (
        <Empty title="Cannot list the volumes.">{error}</Empty>
      ) : value ? (
        <List of={value} measured={sizes.value} />
      ) : (
        <p class="loading">Loading…</p>
      )}
      <ClusterVolumes />
    </>
  );
}

function List({ of, measured }: { of: VolumeList; measured?: VolumeList }) {
  const sizes = new Map(measured?.Volumes.map((copy) => [keyOf(copy), copy.SizeBytes]));
  return (
    <>
      {[...new Set([...of.Warnings, ...(measured?.Warnings ?? [])])].map((warning) => (
        <p key={warning} class="notice">
          {warning}
        </p>
      ))}
      {of.Volumes.length === 0 ? (
        <Empty title="There are no named volumes." />
      ) : (
        <Table
          label="Volumes"
          layout="volume-row"
          columns={[
            ["Name", (copy) => copy.Name],
            ["Node", (copy) => copy.NodeName],
            ["Services", (copy) => copy.Services.join()],
            ["Driver and size", (copy) => sizes.get(keyOf(copy)) ?? copy.Driver],
            ["State", (copy) => copy.State],
            ["Notes"],
          ]}
          of={of.Volumes}
          id={keyOf}
          row={(copy) => <Row copy={copy} size={sizes.get(keyOf(copy))} />}
        />
      )}
    </>
  );
}

const lookOf = (copy: Copy): Look => (copy.ConflictsWith ? "failed" : (STATE_LOOKS[copy.State] ?? "leaving"));

function Row({ copy, size }: { copy: Copy; size?: number }) {
  return (
    <div class="row volume-row">
      <b>{copy.Name}</b>
      {swarm.nodes.has(copy.NodeID) ? (
        <Link to={`nodes/${copy.NodeID}`}>{copy.NodeName}</Link>
      ) : (
        <span>{copy.NodeName}</span>
      )}
      <span class="ports">
        {copy.Services.length === 0 && <span class="dim">no service</span>}
        {copy.Services.map((name) => (
          <ServiceName key={name} name={name} />
        ))}
      </span>
      <span class="dim">
        {copy.Driver || "unknown"} driver{size !== undefined && ", "}
        {size !== undefined && <span class="size">{bytes(size)}</span>}
      </span>
      <State look={lookOf(copy)}>{copy.State.replace("-", " ")}</State>
      <span>
        {copy.Notes && <span class="meter">{copy.Notes.join("; ")}</span>}
        {copy.Move && !copy.Move.Ended && <MoveProgress move={copy.Move} />}
      </span>
      <div class="buttons" role="group" aria-label={`${copy.Name} on ${copy.NodeName}`}>
        <Actions copy={copy} />
      </div>
    </div>
  );
}

function Actions({ copy }: { copy: Copy }) {
  if (!mayAct("admin")) return null;
  return Object.entries(ACTIONS)
    .filter(([action]) => copy.Actions?.includes(action))
    .map(([action, [text, run]]) => (
      <button key={action} onClick={() => run(copy)}>
        {text}
      </button>
    ));
}

function MoveProgress({ move }: { move: Move }) {
  const to = move.DestinationNodeName;
  return (
    <span class="meter">
      moving to {to}: {move.Message}
      {move.TotalBytes > 0 && (
        <>
          <progress max={move.TotalBytes} value={move.SentBytes} aria-label={`Move to ${to}`} />
          {bytes(Math.min(move.SentBytes, move.TotalBytes))} of {bytes(move.TotalBytes)}
        </>
      )}
    </span>
  );
}
