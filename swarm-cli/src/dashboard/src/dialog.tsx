import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { persist, type Request, submit } from "./api";
import { refreshAll } from "./fetched";
import { currentPlan, hidesValues, isSamePlan, type Plan, planOf, PlanView, unseenWarnings, Warnings } from "./plan";

export type Choice = [value: string, text: string];

/** One question at a time, asked before something is changed; what the API refuses, it shows. */
export interface Question {
  title: string;
  body?: ComponentChildren;
  /** Asked for in a field, and given to {@link request}. */
  field?: {
    label: string;
    value: string;
    numeric?: boolean;
    choices?: Choice[];
    hint?: (value: string) => string;
  };
  button: string;
  destroys?: boolean;
  /** The user sees this request's plan before it is sent. */
  request: (value: string) => Request | Promise<Request>;
  done?: () => void;
}

const TYPING_PAUSE_MS = 200;

const message = (failure: unknown): string => (failure instanceof Error ? failure.message : String(failure));

/** The plan for a text, such as an image's name, waits until the user has finished it. */
const plansByItself = ({ field }: Question): boolean => !field || !!field.numeric || !!field.choices;

let open: (question: Question) => void = () => {};

export function ask(question: Question): void {
  open(question);
}

export function Dialog() {
  const [question, setQuestion] = useState<Question>();
  const [value, setValue] = useState("");
  const [failure, setFailure] = useState("");
  const [busy, setBusy] = useState(false);
  const [planned, setPlanned] = useState<{ value: string; revealed: boolean; plan?: Plan }>();
  const [late, setLate] = useState<string[]>();
  const [revealed, setRevealed] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  const asked = useRef(question);
  asked.current = question;
  open = (next) => {
    setQuestion(next);
    setValue(next.field?.value ?? "");
    setFailure("");
    setBusy(false);
    setPlanned(undefined);
    setLate(undefined);
    setRevealed(false);
  };
  useEffect(() => {
    if (question && !dialog.current?.open) dialog.current?.showModal();
    if (!question) dialog.current?.close();
  }, [question]);
  useEffect(() => {
    if (!question || !(plansByItself(question) || planned?.value === value)) return undefined;
    let active = true;
    const show = (plan?: Plan, refusal = ""): void => {
      if (!active) return;
      setPlanned({ value, revealed, plan });
      setFailure(refusal);
    };
    const timer = setTimeout(
      () =>
        currentPlan(() => question.request(value.trim()), revealed).then(show, (refusal) =>
          show(undefined, message(refusal)),
        ),
      planned ? TYPING_PAUSE_MS : 0,
    );
    return () => {
      active = false;
      clearTimeout(timer);
    };
  }, [question, value, revealed]);

  const plan = planned?.value === value ? planned.plan : undefined;
  const planning =
    !!question && (planned?.value === value ? planned.revealed !== revealed : plansByItself(question));

  /** Sends only what the user has seen. Returns undefined if it shows another plan instead. */
  const attempt = async (confirmed: Question): Promise<{ response: unknown } | undefined> => {
    // An attempt can wait long for a leader, and closing the dialog withdraws the confirmation.
    if (asked.current !== confirmed) return undefined;
    const built = await confirmed.request(value.trim());
    const fresh = await planOf(built, revealed);
    if (asked.current !== confirmed) return undefined;
    if (plan && isSamePlan(plan, fresh)) return { response: await submit(built) };
    setPlanned({ value, revealed, plan: fresh });
    if (plan) setFailure("The plan has changed, so nothing was done. Check it, and confirm again.");
    return undefined;
  };

  const run = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (!question || busy || planning) return;
    setBusy(true);
    setFailure("");
    try {
      const sent = await persist(() => attempt(question));
      if (sent) {
        const warnings = (sent.response as { Warnings?: string[] | null } | undefined)?.Warnings ?? [];
        const unseen = unseenWarnings(warnings, plan);
        if (unseen.length > 0) setLate(unseen);
        else setQuestion(undefined);
        question.done?.();
        refreshAll();
      }
    } catch (refusal) {
      setFailure(message(refusal));
    }
    setBusy(false);
  };

  const field = question?.field;
  const hint = field?.hint?.(value);
  const reviews = question && !plansByItself(question) && !plan;
  return (
    <dialog ref={dialog} onClose={() => setQuestion(undefined)} aria-labelledby="question">
      {question && late && (
        <form method="dialog">
          <h2 id="question">Done, with warnings</h2>
          <Warnings of={late} />
          <div class="buttons">
            <button ref={(button) => button?.focus()}>Close</button>
          </div>
        </form>
      )}
      {question && !late && (
        <form onSubmit={run}>
          <h2 id="question">{question.title}</h2>
          {question.body}
          {field && (
            <label class="field">
              {field.label}
              {field.choices ? (
                <select value={value} onChange={(event) => setValue(event.currentTarget.value)}>
                  {field.choices.map(([choice, text]) => (
                    <option key={choice} value={choice}>
                      {text}
                    </option>
                  ))}
                </select>
              ) : (
                <input
                  inputMode={field.numeric ? "numeric" : "text"}
                  value={value}
                  required
                  autoFocus
                  spellcheck={false}
                  onInput={(event) => setValue(event.currentTarget.value)}
                />
              )}
            </label>
          )}
          {hint && <p class="dim">{hint}</p>}
          <div aria-live="polite">
            {planning ? <p class="dim">Asking the leader for the plan…</p> : plan && <PlanView of={plan} />}
          </div>
          {plan && (revealed || planned?.revealed || hidesValues(plan)) && (
            <p>
              <button type="button" aria-pressed={revealed} onClick={() => setRevealed(!revealed)}>
                Show values
              </button>
            </p>
          )}
          <p role="alert" class="refusal" hidden={!failure}>
            {failure}
          </p>
          <div class="buttons">
            <button type="button" onClick={() => setQuestion(undefined)}>
              Cancel
            </button>
            <button class={question.destroys ? "danger" : "primary"} aria-disabled={busy || planning}>
              {busy ? "Working…" : reviews ? "Review" : question.button}
            </button>
          </div>
        </form>
      )}
    </dialog>
  );
}
