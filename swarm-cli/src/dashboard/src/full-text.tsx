import { useId, useState } from "preact/hooks";

/** A text that its row may cut off. A click or Enter shows all of it, and Escape closes that. */
export function FullText({ text, class: look = "" }: { text?: string; class?: string }) {
  const id = useId();
  const [isOpen, setOpen] = useState(false);
  if (!text) return <span class={look} />;
  return (
    <span class={`full-text ${look}`}>
      <button popovertarget={id} title={text}>
        {text}
      </button>
      <span id={id} popover="auto" role="note" tabIndex={0} onToggle={(event) => setOpen(event.newState === "open")}>
        {isOpen && text}
      </span>
    </span>
  );
}
