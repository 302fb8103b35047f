import { ApiError, persist, type Request, submit } from "./api";
import { count } from "./words";

/** The response of a route under /preview. */
export interface Plan {
  Services: { Name: string; Action: string; Fields: { Action: string; Text: string; Hidden: boolean }[] }[];
  Restarts: string[];
  Warnings: string[];
  Notes: string[];
}

const UNAVAILABLE: Plan = {
  Services: [],
  Restarts: [],
  Warnings: ["A manager runs an older version, so this action has no preview."],
  Notes: [],
};

const SIGNS: Record<string, string> = { add: "+", remove: "−", change: "~" };
const RESTARTS_MAX = 20;

/** Asks the leader what a request would do. Fails if the leader would reject the request. */
export async function planOf(request: Request, showValues = false): Promise<Plan> {
  const query = showValues ? { ...request.query, showValues } : request.query;
  try {
    return (await submit({ ...request, path: `preview/${request.path}`, query })) as Plan;
  } catch (failure) {
    if (failure instanceof ApiError && (failure.status === 501 || failure.message === "page not found")) {
      return UNAVAILABLE;
    }
    throw failure;
  }
}

/** Like {@link planOf}, and builds the request again if it has become outdated. */
export const currentPlan = (request: () => Request | Promise<Request>, showValues: boolean): Promise<Plan> =>
  persist(async () => planOf(await request(), showValues));

export const hidesValues = (plan: Plan): boolean =>
  plan.Services.some((service) => service.Fields.some((field) => field.Hidden));

/** Ignores numbers, because a warning may quote an error with a port or a time. */
const gist = (warning: string): string => warning.replace(/\d+/g, "0");

export const unseenWarnings = (warnings: string[], seen?: Plan): string[] =>
  warnings.filter((warning) => !seen?.Warnings.map(gist).includes(gist(warning)));

/** Ignores the notes and restarts, which change with the time and with each new task. */
export const isSamePlan = (seen: Plan, fresh: Plan): boolean =>
  JSON.stringify(seen.Services) === JSON.stringify(fresh.Services) &&
  unseenWarnings(fresh.Warnings, seen).length === 0;

export function Warnings({ of }: { of: string[] }) {
  return of.map((warning) => (
    <p key={warning} class="notice">
      <b>Warning:</b> {warning}
    </p>
  ));
}

export function PlanView({ of }: { of: Plan }) {
  return (
    <>
      <Warnings of={of.Warnings} />
      {of.Notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
      {of.Restarts.length > 0 && (
        <p>
          Replaces {count(of.Restarts.length, "task")}: {of.Restarts.slice(0, RESTARTS_MAX).join(", ")}
          {of.Restarts.length > RESTARTS_MAX && " …"}
        </p>
      )}
      {of.Services.length > 0 && (
        <ul class="plan" aria-label="Changes" tabIndex={0}>
          {of.Services.map((service) => (
            <li key={service.Name}>
              <b>{service.Name}</b> <span class="dim">will be {service.Action}</span>
              {service.Fields.map(({ Action, Text }) => (
                <code key={Text} class={`line ${Action}`}>
                  {SIGNS[Action]} {Text}
                </code>
              ))}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
