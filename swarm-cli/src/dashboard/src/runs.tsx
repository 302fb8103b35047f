import { edit } from "./edits";
import { get } from "./api";
import { ask } from "./dialog";
import { useFetched } from "./fetched";
import { Facts, State } from "./parts";
import { mayOperate } from "./swarm";
import { Table } from "./table";
import type { Service, ServiceSpec } from "./types";
import { ago, type Look, stackOf } from "./words";

const SCHEDULE = "dev.swarm.schedule";
const SUSPENDED = `${SCHEDULE}.suspended`;

interface Run {
  Number: number;
  State: string;
  ScheduledAt?: string;
  StartedAt?: string;
  EndedAt?: string;
  Times?: number;
  Message?: string;
}

interface RunList {
  Runs: Run[] | null;
  NextAt?: string;
}

const LOOKS: Record<string, Look> = {
  pending: "starting",
  running: "running",
  succeeded: "complete",
  failed: "failed",
  missed: "failed",
};

export const isScheduled = (spec: ServiceSpec): boolean => spec.Labels?.[SCHEDULE] !== undefined;

const local = (time?: string): string => (time ? new Date(time).toLocaleString() : "");

export function run(service: Service): void {
  ask({
    title: `Run ${service.Spec.Name} now?`,
    body: <p>The schedule stays as it is.</p>,
    button: "Run",
    request: () => ({ path: `services/${service.ID}/runs` }),
  });
}

function suspend(service: Service, suspended: boolean): void {
  const verb = suspended ? "Suspend" : "Resume";
  ask({
    title: `${verb} the schedule of ${service.Spec.Name}?`,
    body: <p>{suspended ? "A run in progress continues." : "No run catches up."}</p>,
    button: verb,
    request: () =>
      edit(service.ID, (spec) => {
        spec.Labels = { ...spec.Labels, [SUSPENDED]: String(suspended) };
      }),
  });
}

function RunRow({ run }: { run: Run }) {
  const millis = Date.parse(run.EndedAt ?? "") - Date.parse(run.StartedAt ?? "");
  return (
    <div class="row service-row">
      <span>
        {local(run.ScheduledAt ?? run.StartedAt)}{" "}
        <span class="dim">{run.ScheduledAt ? "" : "on request"}</span>
      </span>
      <State look={LOOKS[run.State] ?? "waiting"}>
        {run.State}
        {(run.Times ?? 0) > 1 && ` ×${run.Times}`}
      </State>
      <span class="dim clip">{run.Message}</span>
      <span>{Number.isNaN(millis) ? "" : `${Math.round(millis / 1000)} s`}</span>
    </div>
  );
}

/** Each change of a run is a new version of the service. */
const useRuns = (service: Service) =>
  useFetched(`${service.ID} ${service.Version.Index}`, () => get<RunList>(`services/${service.ID}/runs`));

const timeOf = (run: Run): number =>
  Date.parse(run.EndedAt ?? run.StartedAt ?? run.ScheduledAt ?? "") || Date.now();

/** A scheduled job's last and next run, on one line. */
export function RunSummary({ service }: { service: Service }) {
  const { value, error } = useRuns(service);
  if (!value) return <span class="dim clip">{error}</span>;
  const last = value.Runs?.[0];
  const past = last ? `last run ${last.State} ${ago(timeOf(last))}` : "no run yet";
  const text = `${past}, ${value.NextAt ? `next ${local(value.NextAt)}` : "none planned"}`;
  return (
    <span class="clip" title={text}>
      <State look={last ? (LOOKS[last.State] ?? "waiting") : "complete"}>
        <span class="clip">{text}</span>
      </State>
    </span>
  );
}

/** A job's schedule and recent runs. */
export function Runs({ service }: { service: Service }) {
  const { value, error } = useRuns(service);
  const labels = service.Spec.Labels ?? {};
  const suspended = labels[SUSPENDED] === "true";
  return (
    <section>
      <header class="head">
        <h2>Runs</h2>
        {mayOperate(stackOf(labels)) && (
          <div class="buttons">
            <button onClick={() => run(service)}>Run now</button>
            <button onClick={() => suspend(service, !suspended)}>
              {suspended ? "Resume" : "Suspend"}
            </button>
          </div>
        )}
      </header>
      <Facts
        of={[
          ["Schedule", <code>{`${labels[SCHEDULE]} (${labels[`${SCHEDULE}.time-zone`] ?? "UTC"})`}</code>],
          ["Next run", error ?? (suspended ? "suspended" : local(value?.NextAt))],
        ]}
      />
      {value?.Runs?.length ? (
        <Table
          label="Runs"
          layout="service-row"
          columns={[["Time", (each) => each.Number], ["State", (each) => each.State], ["Message"], ["Duration"]]}
          of={value.Runs}
          heights={[44, 62]}
          id={(each) => String(each.Number)}
          row={(each) => <RunRow run={each} />}
        />
      ) : null}
    </section>
  );
}
