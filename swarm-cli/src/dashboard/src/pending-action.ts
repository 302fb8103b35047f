import type { ComponentChildren } from "preact";
import { ApiError, isTransient, mayBeApplied, pause, persist, type Request, submit } from "./api";
import { isHarmless, type Plan, planOf, unseenWarnings } from "./preview";

export type Choice = [value: string, text: string];

/** What a dialog asks before it changes something. */
export interface Question {
  title: string;
  /** Explains the action. Only the leader's plan may say what the action will do to this swarm. */
  body?: ComponentChildren;
  /** Asked for in a field, and given to {@link request}. */
  field?: { label: string; value: string; numeric?: boolean; choices?: Choice[] };
  button: string;
  destroys?: boolean;
  /** The user sees this request's plan before it is sent. */
  request: (value: string) => Request | Promise<Request>;
  done?: () => void;
}

/** Something that the user must know although the question's dialog has closed. */
export interface Notice {
  title: string;
  warnings: string[];
}

export interface Listener {
  changed(): void;
  /** The leader has applied the request. */
  applied(): void;
  notify(notice: Notice): void;
}

/**
 * `editing`: a text has not been reviewed yet. `refused`: the request cannot be sent with this value.
 * `unreachable`: the plan could not be loaded.
 */
export type Phase = "editing" | "planning" | "planned" | "refused" | "unreachable" | "sending" | "closed";

const TYPING_PAUSE_MS = 200;
const PRECONDITION_FAILED = 412;

const message = (failure: unknown): string => (failure instanceof Error ? failure.message : String(failure));

/** Takes one question from its first plan to its outcome. A dialog shows these fields. */
export class PendingAction {
  phase: Phase = "editing";
  value: string;
  plan?: Plan;
  alert = "";
  showsValues = false;
  /** Whether the user has confirmed before the plan arrived. */
  isConfirmedEarly = false;
  /** Whether a request may have been applied. Its plan must then stay, or it could be applied twice. */
  isInDoubt = false;

  /** Aborts the current work, so that a late response has no effect. */
  #work = new AbortController();

  constructor(
    readonly question: Question,
    private readonly listener: Listener,
  ) {
    this.value = question.field?.value ?? "";
  }

  get isLocked(): boolean {
    return this.phase === "sending" || this.isInDoubt;
  }

  async start(): Promise<void> {
    await this.#planUnlessText(0);
  }

  async setValue(value: string): Promise<void> {
    if (this.isLocked) return;
    this.value = value;
    this.isConfirmedEarly = false;
    await this.#planUnlessText(TYPING_PAUSE_MS);
  }

  async toggleValues(): Promise<void> {
    if (this.isLocked) return;
    this.showsValues = !this.showsValues;
    await this.#loadPlan(0);
  }

  /** Handles the main button and the Enter key. */
  async confirm(): Promise<void> {
    if (this.phase === "editing" || this.phase === "unreachable") {
      await this.#loadPlan(0);
    } else if (this.phase === "planning") {
      this.isConfirmedEarly = true;
      this.listener.changed();
    } else if (this.phase === "planned" && this.plan && !this.plan.NothingToDo) {
      await this.#send(this.plan);
    }
  }

  /** Closes the dialog. If the request has been sent, the leader must not apply it any more. */
  async cancel(): Promise<void> {
    if (this.phase === "closed") return;
    this.#restart("closed");
    if (!this.isInDoubt) return;
    try {
      if (await this.#withdraw()) {
        this.listener.applied();
        this.#notify("Too late to cancel", "The leader had already applied the request.");
      }
    } catch (failure) {
      this.#notify("Could not cancel", `The request may have been applied. ${message(failure)}`);
    }
  }

  /** Returns whether the request was applied first. */
  async #withdraw(): Promise<boolean> {
    const Confirmation = this.plan?.Confirmation;
    if (!Confirmation) throw new Error("The leader runs an older version, which cannot withdraw a request.");
    const request = { path: "swarm/confirmations/withdraw", body: { Confirmation } };
    const response = (await persist(() => submit(request), isTransient)) as { AlreadyApplied: boolean };
    return response.AlreadyApplied;
  }

  #notify(title: string, text: string): void {
    this.listener.notify({ title, warnings: [`"${this.question.title}" ${text}`] });
  }

  #restart(phase: Phase, alert = ""): AbortSignal {
    this.#work.abort();
    this.#work = new AbortController();
    this.#enter(phase, alert);
    return this.#work.signal;
  }

  #enter(phase: Phase, alert = ""): void {
    this.phase = phase;
    this.alert = alert;
    if (phase !== "planning") this.isConfirmedEarly = false;
    this.listener.changed();
  }

  #request = async (): Promise<Request> => this.question.request(this.value.trim());

  /** The plan for a text, such as an image's name, waits until the user has finished it. */
  async #planUnlessText(delayMs: number): Promise<void> {
    const { field } = this.question;
    this.plan = undefined;
    if (field && !field.numeric && !field.choices) this.#restart("editing");
    else await this.#loadPlan(delayMs);
  }

  async #loadPlan(delayMs: number, alert = ""): Promise<void> {
    const signal = this.#restart("planning", alert);
    let plan: Plan;
    try {
      if (delayMs > 0) await pause(delayMs, signal);
      const attempt = async () => planOf(await this.#request(), this.showsValues, signal);
      plan = await persist(attempt, isTransient, signal);
    } catch (failure) {
      if (signal.aborted) return;
      this.plan = undefined;
      this.#enter(isTransient(failure) ? "unreachable" : "refused", message(failure));
      return;
    }
    if (signal.aborted) return;
    this.plan = plan;
    if (!this.isConfirmedEarly || plan.NothingToDo) this.#enter("planned", alert);
    else if (isHarmless(plan) && !this.question.destroys && !alert) await this.#send(plan);
    else this.#enter("planned", alert || "Check the plan, and confirm again.");
  }

  async #send(plan: Plan): Promise<void> {
    const signal = this.#restart("sending");
    // Without a confirmation, the leader cannot recognize a repetition.
    const mayRepeat = (failure: unknown) => isTransient(failure) && (!!plan.Confirmation || !mayBeApplied(failure));
    let response: { Warnings?: string[] | null } | undefined;
    try {
      response = (await persist(() => this.#attempt(plan, signal), mayRepeat, signal)) as typeof response;
    } catch (failure) {
      if (!signal.aborted) await this.#failed(failure);
      return;
    }
    if (signal.aborted) return;
    this.#enter("closed");
    this.listener.applied();
    const warnings = unseenWarnings(response?.Warnings ?? [], plan);
    if (warnings.length > 0) this.listener.notify({ title: "Done, with warnings", warnings });
  }

  /** Builds the request again, because an update must name the object's current version. */
  async #attempt(plan: Plan, signal: AbortSignal): Promise<unknown> {
    const request = await this.#request();
    signal.throwIfAborted();
    this.isInDoubt = true;
    return submit(request, signal, plan.Confirmation);
  }

  async #failed(failure: unknown): Promise<void> {
    if (this.isInDoubt && mayBeApplied(failure)) {
      const remedy = this.plan?.Confirmation
        ? "Confirm again to find out: it is applied only once."
        : "Check that before you confirm again.";
      this.#enter("planned", `${message(failure)} — The request may have been applied. ${remedy}`);
      return;
    }
    this.isInDoubt = false;
    if (failure instanceof ApiError && failure.status === PRECONDITION_FAILED) {
      await this.#loadPlan(0, "The plan has changed, so nothing was done. Check it, and confirm again.");
    } else {
      this.plan = undefined;
      this.#enter(isTransient(failure) ? "unreachable" : "refused", message(failure));
    }
  }
}
