import { type JSX, render } from "preact";

/** What the user has typed into a list's search field. */
export interface Filter<T> {
  text: string;
  /** Further texts that find an item, although its row does not show them. */
  keywords?: (item: T) => string[];
}

/** Whether `content` has each word of `text`, in any case. */
export function hasWords(content: string, text: string): boolean {
  const lower = content.toLowerCase();
  return text
    .toLowerCase()
    .split(/\s+/)
    .every((word) => lower.includes(word));
}

export const labelTexts = (labels?: Record<string, string> | null): string[] =>
  Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);

/** Draws a row outside the page. It is removed before its effects run, so it sends no request. */
function textOf(row: JSX.Element): string {
  const holder = document.createElement("div");
  render(row, holder);
  const cells = [...(holder.firstElementChild?.childNodes ?? [])].map((cell) => cell.textContent);
  render(null, holder);
  return cells.join("\n");
}

/**
 * Returns the items that a filter finds in the text of their rows. Drawing a row resets Preact's
 * current component, so a component must call this after its hooks.
 */
export function matching<T>(items: T[], row: (item: T) => JSX.Element, filter?: Filter<T>): T[] {
  if (!filter?.text.trim()) return items;
  const { text, keywords } = filter;
  return items.filter((item) => hasWords([textOf(row(item)), ...(keywords?.(item) ?? [])].join("\n"), text));
}
