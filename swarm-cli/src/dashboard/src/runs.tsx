import { useEffect, useRef } from "preact/hooks";
import { edit } from "./edits";
import { get } from "./api";
import { ask } from "./dialog";
import { useFetched } from "./fetched";
import { FullText } from "./full-text";
import { logOfService } from "./log-sources";
import { Logs } from "./logs";
import { Empty, Facts, Link, State } from "./parts";
import { periodOfRun } from "./run-period";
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

function RunRow({ service, run }: { service: Service; run: Run }) {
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
      <FullText class="dim" text={run.Message} />
      <span>
        {Number.isNaN(millis) ? "" : `${Math.round(millis / 1000)} s `}
        {run.StartedAt && mayOperate(stackOf(service.Spec.Labels)) && (
          <Link to={`services/${service.ID}/run-${run.Number}`}>Output</Link>
        )}
      </span>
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

/** The number of the run whose output a service's tab shows. */
export const runOfTab = (tab: string): number | undefined => Number(/^run-(\d+)$/.exec(tab)?.[1]) || undefined;

export function RunOutput({ service, number }: { service: Service; number: number }) {
  const { value, error } = useRuns(service);
  const heading = useRef<HTMLHeadingElement>(null);
  // The runs' table can push the output off the screen.
  useEffect(() => heading.current?.focus(), [number]);
  const period = periodOfRun(value?.Runs ?? [], number);
  const started = value?.Runs?.find((run) => run.Number === number)?.StartedAt;
  return (
    <>
      <h2 ref={heading} tabIndex={-1}>
        Output of run {number} <span class="dim">{local(started)}</span>
      </h2>
      {period ? (
        <Logs source={{ ...logOfService(service), choice: undefined, period }} />
      ) : (
        <Empty title={error ?? (value ? "This run did not start, or is no longer listed." : "Loading…")} />
      )}
    </>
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
          row={(each) => <RunRow service={service} run={each} />}
        />
      ) : null}
    </section>
  );
}
