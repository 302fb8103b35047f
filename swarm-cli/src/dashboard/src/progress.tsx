import { get } from "./api";
import { useFetched } from "./fetched";
import { FullText } from "./full-text";
import { State } from "./parts";
import { mayOperate } from "./swarm";
import type { Service } from "./types";
import { CancelDeploy } from "./updates";
import { ago, isUpdating } from "./words";

/** Whether an operation has ended, as the managers decide it. */
interface Progress {
  State: "waiting" | "done" | "failed";
  Message?: string;
}

/** The response of GET /services/{id}/progress. Empty fields are omitted. */
interface ServiceReport {
  Progress?: Progress;
  Done?: number;
  Total?: number;
}

/** The response of GET /stacks/{name}/deploy. */
interface DeployReport {
  Deployment?: { State: string; StartedAt?: string; Done?: { Kind?: string }[] };
  Progress?: Progress;
}

/** The event stream does not report progress. */
const SERVICE_REFRESH_MS = 2000;
const DEPLOY_REFRESH_MS = 5000;

const LOOKS = { waiting: "starting", done: "running", failed: "failed" } as const;

/** Shows what a service waits for or why it failed, and nothing once it has converged. */
export function ServiceProgress({ service }: { service: Service }) {
  const rollback = service.UpdateStatus?.State?.startsWith("rollback") ?? false;
  const { value } = useFetched(
    `${service.ID} ${rollback}`,
    () => get<ServiceReport>(`services/${service.ID}/progress`, { rollback }),
    SERVICE_REFRESH_MS,
  );
  // An older leader reports no progress, and no manager does during an election.
  if (!value?.Progress) {
    return isUpdating(service) ? <span class="dim">{service.UpdateStatus?.Message}</span> : null;
  }
  if (value.Progress.State === "done" && !isUpdating(service)) return null;
  return (
    <span class="progress">
      <progress
        aria-label={`Progress of ${service.Spec.Name}`}
        value={value.Done ?? 0}
        max={value.Total ?? 1}
      />
      <FullText class="dim" text={value.Progress.Message} />
    </span>
  );
}

/** Shows a stack's running or last deploy. A stack from `docker stack deploy` has none. */
export function LastDeploy({ stack }: { stack: string }) {
  const { value, error } = useFetched(
    stack,
    () => get<DeployReport>(`stacks/${encodeURIComponent(stack)}/deploy`),
    DEPLOY_REFRESH_MS,
  );
  if (!value?.Deployment || !value.Progress) return <span class="dim">{(value ?? error) && "not recorded"}</span>;
  const { State: state, StartedAt: started, Done: steps } = value.Deployment;
  // As in DeployReport.isRollback.
  const operation = steps?.[0]?.Kind === "restore" ? "Rollback" : "Deploy";
  return (
    <p>
      <State look={LOOKS[value.Progress.State]}>
        {operation} {state.replaceAll("-", " ")}
      </State>{" "}
      <span class="why">
        {started && `(started ${ago(Date.parse(started))})`} {value.Progress.Message}
      </span>{" "}
      {state === "running" && mayOperate(stack) && <CancelDeploy stack={stack} />}
    </p>
  );
}
