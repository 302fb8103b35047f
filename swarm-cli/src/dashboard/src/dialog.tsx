import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { persist } from "./api";

export type Choice = [value: string, text: string];

/** One question at a time, asked before something is changed; what the API refuses, it shows. */
export interface Question {
  title: string;
  body?: ComponentChildren;
  /** Asked for in a field, and given to {@link act}. */
  field?: {
    label: string;
    value: string;
    numeric?: boolean;
    choices?: Choice[];
    hint?: (value: string) => string;
  };
  button: string;
  destroys?: boolean;
  act: (value: string) => Promise<unknown>;
}

let open: (question: Question) => void = () => {};

export function ask(question: Question): void {
  open(question);
}

export function Dialog() {
  const [question, setQuestion] = useState<Question>();
  const [value, setValue] = useState("");
  const [failure, setFailure] = useState("");
  const [busy, setBusy] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  open = (next) => {
    setQuestion(next);
    setValue(next.field?.value ?? "");
    setFailure("");
    setBusy(false);
  };
  useEffect(() => {
    if (question && !dialog.current?.open) dialog.current?.showModal();
    if (!question) dialog.current?.close();
  }, [question]);

  const run = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (!question || busy) return;
    setBusy(true);
    setFailure("");
    try {
      await persist(() => question.act(value.trim()));
      setQuestion(undefined);
    } catch (refusal) {
      setFailure(refusal instanceof Error ? refusal.message : String(refusal));
    }
    setBusy(false);
  };

  const field = question?.field;
  const hint = field?.hint?.(value);
  return (
    <dialog ref={dialog} onClose={() => setQuestion(undefined)} aria-labelledby="question">
      {question && (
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
          <p role="alert" class="refusal" hidden={!failure}>
            {failure}
          </p>
          <div class="buttons">
            <button type="button" onClick={() => setQuestion(undefined)}>
              Cancel
            </button>
            <button class={question.destroys ? "danger" : "primary"} disabled={busy}>
              {busy ? "Working…" : question.button}
            </button>
          </div>
        </form>
      )}
    </dialog>
  );
}
