import { useEffect, useLayoutEffect, useReducer, useRef } from "preact/hooks";
import { refreshAll } from "./fetched";
import { type Notice, PendingAction, type Question } from "./pending-action";
import { PlanView, Warnings } from "./plan";
import { hidesValues } from "./preview";

export type { Choice, Question } from "./pending-action";

let current: PendingAction | undefined;
/** They wait until no question is open. */
const notices: Notice[] = [];
let redraw = (): void => {};

export function ask(question: Question): void {
  void current?.cancel();
  const action: PendingAction = new PendingAction(question, {
    changed: () => redraw(),
    applied: () => {
      // A late outcome must not take the user away from another dialog.
      if (current === action) question.done?.();
      refreshAll();
    },
    notify: (notice) => {
      notices.push(notice);
      redraw();
    },
  });
  current = action;
  void action.start();
}

export function Dialog() {
  const [, update] = useReducer((draws: number, _: void) => draws + 1, 0);
  redraw = update;
  useEffect(() => {
    const leave = (): void => {
      void current?.cancel();
      current = undefined;
    };
    // Unlike "hashchange", this event also reports a Back to the same address.
    addEventListener("popstate", leave);
    return () => removeEventListener("popstate", leave);
  }, []);

  const action = current?.phase === "closed" ? undefined : current;
  const shown = action ?? notices[0];
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    if (shown && !dialog.current?.open) dialog.current?.showModal();
    if (!shown) dialog.current?.close();
  });

  const dismiss = (): void => {
    if (action) void action.cancel();
    else notices.shift();
    redraw();
  };
  const escape = (event: Event): void => {
    event.preventDefault();
    dismiss();
  };
  // A browser may close a dialog without "cancel". Its "close" comes late, maybe after the next dialog has opened.
  const closed = (): void => {
    if (shown && !dialog.current?.open) dismiss();
  };
  return (
    <dialog ref={dialog} onCancel={escape} onClose={closed} aria-labelledby="question">
      {action ? <QuestionForm of={action} /> : notices[0] && <NoticeView of={notices[0]} dismiss={dismiss} />}
    </dialog>
  );
}

function NoticeView({ of, dismiss }: { of: Notice; dismiss: () => void }) {
  return (
    <>
      <h2 id="question">{of.title}</h2>
      <Warnings of={of.warnings} />
      <div class="buttons">
        <button ref={(button) => button?.focus()} onClick={dismiss}>
          Close
        </button>
      </div>
    </>
  );
}

function QuestionForm({ of: action }: { of: PendingAction }) {
  const { question, phase, plan, showsValues } = action;
  const hasNothingToDo = phase === "planned" && plan?.NothingToDo;
  const confirm = (event: Event): void => {
    event.preventDefault();
    void action.confirm();
  };
  return (
    <form onSubmit={confirm}>
      <h2 id="question">{question.title}</h2>
      {!hasNothingToDo && question.body}
      <Field of={action} />
      <div aria-live="polite">
        {phase === "planning" ? <p class="dim">Asking the leader for the plan…</p> : plan && <PlanView of={plan} />}
      </div>
      {plan && (showsValues || phase === "planning" || hidesValues(plan)) && (
        <p>
          <button type="button" aria-pressed={showsValues} onClick={() => void action.toggleValues()}>
            Show values
          </button>
        </p>
      )}
      <p role="alert" class="refusal" hidden={!action.alert}>
        {action.alert}
      </p>
      <div class="buttons">
        <button type="button" onClick={() => void action.cancel()}>
          {hasNothingToDo ? "Close" : "Cancel"}
        </button>
        {!hasNothingToDo && <MainButton of={action} />}
      </div>
    </form>
  );
}

function Field({ of: action }: { of: PendingAction }) {
  const { field } = action.question;
  if (!field) return null;
  const change = ({ currentTarget }: { currentTarget: { value: string } }) => void action.setValue(currentTarget.value);
  return (
    <label class="field">
      {field.label}
      {field.choices ? (
        <select value={action.value} disabled={action.isLocked} onChange={change}>
          {field.choices.map(([choice, text]) => (
            <option key={choice} value={choice}>
              {text}
            </option>
          ))}
        </select>
      ) : (
        <input
          inputMode={field.numeric ? "numeric" : "text"}
          value={action.value}
          readOnly={action.isLocked}
          required
          autoFocus
          spellcheck={false}
          onInput={change}
        />
      )}
    </label>
  );
}

function MainButton({ of: { question, phase, isConfirmedEarly } }: { of: PendingAction }) {
  if (phase === "refused") {
    return (
      <button class="refused" aria-disabled>
        {question.button}
      </button>
    );
  }
  if (phase === "editing" || phase === "unreachable") {
    return (
      <button class="primary" aria-disabled={false}>
        {phase === "editing" ? "Review" : "Try again"}
      </button>
    );
  }
  return (
    <button class={question.destroys ? "danger" : "primary"} aria-disabled={phase !== "planned"}>
      {phase === "sending" || isConfirmedEarly ? "Working…" : question.button}
    </button>
  );
}
