import { get } from "./api";
import { useFetched } from "./fetched";
import { Empty, Link, State } from "./parts";
import { swarm } from "./swarm";
import { bytes, type Look } from "./words";

interface Move {
  DestinationNodeName: string;
  State: string;
  Ended: boolean;
  Message: string;
  SentBytes: number;
  /** 0 if unknown. */
  TotalBytes: number;
}

/** A named volume on one node, in the response of GET /swarm/volumes. */
interface Copy {
  Name: string;
  NodeID: string;
  NodeName: string;
  State: string;
  Driver: string;
  Services: string[];
  Move?: Move;
}

interface VolumeList {
  Volumes: Copy[];
  Warnings: string[];
}

/** A copy on which a task started without its latest data, in GET /swarm/health. */
interface Loss {
  Volume: string;
  Node: string;
  Services: string[];
  /** Empty if no node is known to have the data. */
  DataLeftOn: string;
  /** Whether the task started on older data, rather than on none. */
  Outdated: boolean;
}

const PAGE_REFRESH_MS = 3_000;
const NOTICE_REFRESH_MS = 15_000;

const STATE_LOOKS: Record<string, Look> = {
  current: "running",
  shared: "running",
  "left-behind": "waiting",
  incomplete: "failed",
};

export function Volumes() {
  const { value, error } = useFetched("", () => get<VolumeList>("swarm/volumes"), PAGE_REFRESH_MS);
  return (
    <>
      <h1>Volumes</h1>
      <MissingData />
      {error !== undefined ? (
        <Empty title="Cannot list the volumes.">{error}</Empty>
      ) : value ? (
        <List of={value} />
      ) : (
        <p class="loading">Loading…</p>
      )}
    </>
  );
}

function List({ of }: { of: VolumeList }) {
  return (
    <>
      {of.Warnings.map((warning) => (
        <p key={warning} class="notice">
          {warning}
        </p>
      ))}
      {of.Volumes.length === 0 ? (
        <Empty title="There are no named volumes." />
      ) : (
        <ul class="rows" aria-label="Volumes">
          {of.Volumes.map((copy) => (
            <li key={`${copy.Name} ${copy.NodeID}`}>
              <Row copy={copy} />
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

function Row({ copy }: { copy: Copy }) {
  return (
    <div class="row volume-row">
      <b>{copy.Name}</b>
      {swarm.nodes.has(copy.NodeID) ? (
        <Link to={`nodes/${copy.NodeID}`}>{copy.NodeName}</Link>
      ) : (
        <span>{copy.NodeName}</span>
      )}
      <span>
        {copy.Services.length === 0 && <span class="dim">no service</span>}
        {copy.Services.map((name) => (
          <ServiceName key={name} name={name} />
        ))}
      </span>
      <span class="dim">{copy.Driver || "unknown"} driver</span>
      <State look={STATE_LOOKS[copy.State] ?? "leaving"}>{copy.State.replace("-", " ")}</State>
      {copy.Move && <MoveProgress move={copy.Move} />}
    </div>
  );
}

/** A volume outlives its services, so the service may no longer exist. */
function ServiceName({ name }: { name: string }) {
  const service = [...swarm.services.values()].find((each) => each.Spec.Name === name);
  return service ? (
    <Link to={`services/${service.ID}`} class="spaced">
      {name}
    </Link>
  ) : (
    <span class="spaced dim">{name}</span>
  );
}

function MoveProgress({ move }: { move: Move }) {
  const to = move.DestinationNodeName;
  if (move.Ended) {
    return (
      <span class="meter">
        {move.State === "done" ? `moved to ${to}` : `move to ${to} ${move.State}`}
        {move.State === "failed" && `: ${move.Message}`}
      </span>
    );
  }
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

/** Warns about tasks that run without their earlier data: in one service, or in all. */
export function MissingData({ service }: { service?: string }) {
  const { value } = useFetched(
    "",
    () => get<{ MissingData?: Loss[] }>("swarm/health"),
    NOTICE_REFRESH_MS,
  );
  return (value?.MissingData ?? [])
    .filter((loss) => !service || loss.Services.includes(service))
    .map((loss) => <Notice key={`${loss.Volume} ${loss.Node}`} of={loss} />);
}

function Notice({ of: { Volume, Node, Services, DataLeftOn, Outdated } }: { of: Loss }) {
  return (
    <p class="refusal missing-data" role="alert">
      A task of {Services.join(" or ")} started on {Node}{" "}
      {Outdated ? "on an older copy of" : "without its earlier data in"} volume <b>{Volume}</b>. To
      accept that, run <code>swarm volume resolve {Volume}</code>.
      {DataLeftOn && (
        <>
          {" "}
          To return to the data on {DataLeftOn}, add <code>--keep {DataLeftOn}</code>.
        </>
      )}
    </p>
  );
}
