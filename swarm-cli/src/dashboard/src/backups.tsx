import { useEffect, useRef } from "preact/hooks";
import { get } from "./api";
import { choose, type Option } from "./choose";
import { ask } from "./dialog";
import { type Fetched, useFetched } from "./fetched";
import { Empty, Facts, State } from "./parts";
import { PageProblems } from "./problems";
import { mayAct } from "./swarm";
import { Table } from "./table";
import { ago, bytes, count } from "./words";

interface VolumeBackup {
  Name: string;
  /** Both are absent if the volume no longer exists. */
  NodeID?: string;
  NodeName?: string;
  Mode: string;
  TakenAt?: string;
  Snapshot?: { SizeBytes?: number };
  Error?: string;
  LacksEarlierData?: boolean;
  Rejected?: boolean;
}

interface Backup {
  TakenAt: string;
  Volumes?: number;
  FailedVolumes?: number;
  SizeBytes?: number;
  AddedBytes?: number;
  EarlierRepository?: string;
}

interface Operation {
  ID: string;
  Kind: string;
  Phase: string;
  EndedAt?: string;
  Message?: string;
  Notes?: string[];
  Incomplete?: boolean;
}

/** The response of GET /swarm/backups. */
export interface BackupStatus {
  /** Absent if backups are disabled. */
  Settings?: {
    Repository: string;
    Schedule: string;
    TimeZone: string;
    KeepDaily?: number;
    KeepWeekly?: number;
    KeepMonthly?: number;
  };
  NextAt?: string;
  Backups?: Backup[];
  Volumes?: VolumeBackup[];
  NotCovered?: string[];
  Operation?: Operation;
  /** For the request's volume or stack. The first is the default. */
  RestorePoints?: { Text: string; Request: object }[];
}

const PAGE_REFRESH_MS = 2_000;
const BUTTON_REFRESH_MS = 15_000;

/** Writes a time as the leader's notes and the command line do. */
const utc = (time: string): string => new Date(time).toISOString().replace(/\.\d+/, "");

const KINDS: Record<string, string> = {
  "restore-volume": "Restore",
  "restore-swarm": "Restore",
  update: "Change of settings",
};

export const useBackups = (everyMs: number): Fetched<BackupStatus> =>
  useFetched("", () => get<BackupStatus>("swarm/backups"), everyMs);

export function backUp(): void {
  ask({
    title: "Back up now?",
    body: <p>Swarm saves its state, the pushed images and the volumes. Writers pause or stop as in a scheduled backup.</p>,
    button: "Back up",
    request: () => ({ path: "swarm/backups/run", body: {} }),
  });
}

const restoreOptions = ({ RestorePoints = [] }: BackupStatus): Option[] =>
  RestorePoints.map(({ Text, Request }) => ({ text: Text, request: { path: "swarm/backups/restore", body: Request } }));

function restore({ Name, NodeID = "" }: VolumeBackup): void {
  const question = {
    title: `Restore ${Name}?`,
    body: (
      <p>
        The tasks that use this data stop, and restart with the data of the backup. Swarm keeps the
        replaced data. If a database has several volumes, use "Restore data" on its project's page instead.
      </p>
    ),
    button: "Restore",
    destroys: true,
  };
  void choose(question, "Backup", () =>
    get<BackupStatus>("swarm/backups", { volume: Name, nodeId: NodeID }).then(restoreOptions),
  );
}

const backupsOf = (stack: string): Promise<BackupStatus> => get("swarm/backups", { stack });

function restoreProject(stack: string): void {
  const question = {
    title: `Restore the data of ${stack}?`,
    body: (
      <p>
        The project's volumes and host paths return to one backup, before any of their tasks restarts.
        Swarm keeps the replaced data.
      </p>
    ),
    button: "Restore",
    destroys: true,
    done: () => (location.hash = "#/backups"),
  };
  void choose(question, "Backup", () => backupsOf(stack).then(restoreOptions));
}

/** Appears if a backup has any of the project's data. */
export function RestoreData({ stack }: { stack: string }) {
  const { value } = useFetched(stack, () => backupsOf(stack), BUTTON_REFRESH_MS);
  return value?.RestorePoints ? <button onClick={() => restoreProject(stack)}>Restore data</button> : null;
}

/** Shows the backups in the swarm's repository, and the data that they leave out. */
export function Backups() {
  const { value, error } = useBackups(PAGE_REFRESH_MS);
  return (
    <>
      <header class="head">
        <h1>Backups</h1>
        {value?.Settings && mayAct("admin") && (
          <div class="buttons">
            <button class="primary" onClick={backUp}>
              Back up now
            </button>
          </div>
        )}
      </header>
      {error !== undefined && <p class="notice">Cannot list the backups: {error}</p>}
      <PageProblems page="backups" />
      <div role="status">{value?.Operation && <LastOperation of={value.Operation} />}</div>
      {value && <Details of={value} />}
    </>
  );
}

function LastOperation({ of }: { of: Operation }) {
  const failed = of.Phase === "failed" || of.Incomplete;
  const outcome = of.Phase === "failed" ? "failed" : of.Incomplete ? "was incomplete" : "succeeded";
  const card = useRef<HTMLDivElement>(null);
  // A restore starts from a button that may be far below this card.
  useEffect(() => {
    if (KINDS[of.Kind] === "Restore") card.current?.scrollIntoView({ block: "center" });
  }, [of.ID, failed]);
  return (
    <div class="card operation" ref={card}>
      <State look={!of.EndedAt ? "starting" : failed ? "failed" : "running"}>
        <b>
          {KINDS[of.Kind] ?? "Backup"} {of.EndedAt ? outcome : "in progress"}
        </b>
        {of.EndedAt && <span class="dim">{ago(Date.parse(of.EndedAt))}</span>}
      </State>
      {[of.Message, ...(of.Notes ?? [])].filter(Boolean).map((text) => (
        <p key={text} class="why">
          {text}
        </p>
      ))}
    </div>
  );
}

function Details({ of }: { of: BackupStatus }) {
  const { Settings, NextAt, Backups = [], Volumes = [], NotCovered = [] } = of;
  if (!Settings) {
    return (
      <Empty title="Backups are not enabled.">
        To enable them, run <code>swarm backup enable REPOSITORY --recovery-file FILE</code>.
      </Empty>
    );
  }
  const { KeepDaily = 0, KeepWeekly = 0, KeepMonthly = 0 } = Settings;
  return (
    <>
      <Facts
        of={[
          ["Repository", Settings.Repository],
          ["Schedule", `${Settings.Schedule} (${Settings.TimeZone})`],
          ["Next backup", NextAt ? utc(NextAt) : "suspended"],
          ["Keeps", `${KeepDaily} daily, ${KeepWeekly} weekly, ${KeepMonthly} monthly`],
        ]}
      />
      {NotCovered.length > 0 && (
        <section class="notice" aria-labelledby="left-out">
          <h2 id="left-out">Not backed up</h2>
          {NotCovered.map((what) => (
            <p key={what}>{what}</p>
          ))}
        </section>
      )}
      <h2 class="next">Volumes and host paths</h2>
      {Volumes.length === 0 && <Empty title="Backups include no volume." />}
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
        id={(one) => `${one.Name} ${one.NodeID ?? ""}`}
        row={(one) => <VolumeRow of={one} />}
      />
      <h2 class="next">History</h2>
      <Table
        label="Backups"
        layout="history-row"
        columns={[
          ["Taken", (one) => one.TakenAt],
          ["Volumes", (one) => one.Volumes ?? 0],
          ["Size", (one) => one.SizeBytes ?? 0],
          ["Status", (one) => one.FailedVolumes ?? 0],
        ]}
        of={Backups}
        id={(one) => one.TakenAt}
        row={(one) => <HistoryRow of={one} />}
      />
    </>
  );
}

function VolumeRow({ of }: { of: VolumeBackup }) {
  return (
    <div class="row backup-row">
      <b>{of.Name}</b>
      <span>{of.NodeName ?? "removed"}</span>
      <span class="dim">{of.Snapshot && bytes(of.Snapshot.SizeBytes ?? 0)}</span>
      <State look={of.Error !== undefined ? "failed" : of.Snapshot ? "running" : "waiting"}>
        {of.TakenAt ? ago(Date.parse(of.TakenAt)) : "never"}
        {of.LacksEarlierData && ", without its earlier data"}
        {of.Rejected && ", of a rejected copy"}
        {of.Mode === "live" && ", live"}
      </State>
      <div class="buttons" role="group" aria-label={`Backups of ${of.Name}`}>
        {of.Snapshot && mayAct("admin") && <button onClick={() => restore(of)}>Restore</button>}
      </div>
      {of.Error !== undefined && <p class="row-error">The last attempt failed: {of.Error}</p>}
    </div>
  );
}

function HistoryRow({ of }: { of: Backup }) {
  return (
    <div class="row history-row">
      <time dateTime={of.TakenAt}>{utc(of.TakenAt)}</time>
      <span>{count(of.Volumes ?? 0, "volume")}</span>
      <span class="dim">
        {bytes(of.SizeBytes ?? 0)}, {bytes(of.AddedBytes ?? 0)} uploaded
      </span>
      <State look={of.FailedVolumes ? "failed" : "running"}>
        {of.FailedVolumes ? `lacks ${count(of.FailedVolumes, "volume")}` : "complete"}
        {of.EarlierRepository && ` (in ${of.EarlierRepository})`}
      </State>
    </div>
  );
}
