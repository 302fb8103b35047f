import { get } from "./api";
import { useFetched } from "./fetched";
import { Facts, State } from "./parts";
import { Table } from "./table";
import { ago, bytes, count } from "./words";

interface VolumeBackup {
  Name: string;
  /** Absent if the volume no longer exists. */
  NodeName?: string;
  TakenAt?: string;
  Snapshot?: { SizeBytes?: number };
  Error?: string;
}

/** The response of GET /swarm/backups. */
interface Status {
  /** Absent if backups are disabled. */
  Settings?: { Repository: string; Schedule: string; TimeZone: string };
  Backups?: { TakenAt: string }[];
  Volumes?: VolumeBackup[];
  NotCovered?: string[];
  Operation?: { Phase: string; Message?: string };
}

const REFRESH_MS = 5_000;

const age = (time?: string): string => (time === undefined ? "never" : ago(Date.parse(time)));

/** Shows the backups in the swarm's repository, and the data that they leave out. */
export function Backups() {
  const { value, error } = useFetched("", () => get<Status>("swarm/backups"), REFRESH_MS);
  return (
    <section aria-label="Backups">
      <h2>Backups</h2>
      {error !== undefined && <p class="notice">Cannot list the backups: {error}</p>}
      {value && <Details of={value} />}
    </section>
  );
}

function Details({ of }: { of: Status }) {
  const { Settings, Backups = [], Volumes = [], NotCovered = [], Operation } = of;
  if (!Settings) {
    return (
      <p class="dim archives">
        Volumes are not backed up. To change that, run{" "}
        <code>swarm backup enable REPOSITORY --recovery-file FILE</code>.
      </p>
    );
  }
  return (
    <>
      <Facts
        of={[
          ["Repository", Settings.Repository],
          ["Schedule", `${Settings.Schedule} (${Settings.TimeZone})`],
          ["Last backup", `${age(Backups[0]?.TakenAt)}; ${count(Backups.length, "backup")} kept`],
          ["Last operation", Operation?.Message ?? Operation?.Phase],
        ]}
      />
      {Volumes.length > 0 && (
        <Table
          label="Backups of volumes"
          layout="backup-row"
          columns={[
            ["Volume", (one) => one.Name],
            ["Node", (one) => one.NodeName ?? ""],
            ["Size", (one) => one.Snapshot?.SizeBytes ?? 0],
            ["Last backup", (one) => one.TakenAt ?? ""],
          ]}
          of={Volumes}
          id={(one) => `${one.Name} ${one.NodeName ?? ""}`}
          row={(one) => <Row of={one} />}
        />
      )}
      {NotCovered.map((what) => (
        <p key={what} class="notice">
          Not backed up: {what}
        </p>
      ))}
    </>
  );
}

function Row({ of }: { of: VolumeBackup }) {
  return (
    <div class="row backup-row">
      <b>{of.Name}</b>
      <span>{of.NodeName ?? "removed"}</span>
      <span class="dim">{of.Snapshot && bytes(of.Snapshot.SizeBytes ?? 0)}</span>
      <State look={of.Error !== undefined ? "failed" : of.Snapshot ? "running" : "waiting"}>
        {age(of.TakenAt)}
        {of.Error !== undefined && `; the last attempt failed: ${of.Error}`}
      </State>
    </div>
  );
}
