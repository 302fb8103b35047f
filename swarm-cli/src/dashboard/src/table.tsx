import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type Filter, matching } from "./filter";
import { Empty, Rows } from "./parts";
import { alphabetic } from "./words";

/** A column's heading, and the value that sorts it. */
export type Column<T> = [heading: string, value?: (item: T) => string | number];

interface Props<T> {
  label: string;
  /** The CSS class that gives the rows their columns. */
  layout: string;
  columns: Column<T>[];
  /** In the order to show until the user chooses a column. */
  of: T[];
  filter?: Filter<T>;
  /** If all rows have one height, only the visible rows are drawn. */
  heights?: [wide: number, narrow: number];
  id: (item: T) => string;
  row: (item: T) => JSX.Element;
}

const compare = (a: string | number, b: string | number): number =>
  typeof a === "number" && typeof b === "number" ? a - b : alphabetic(String(a), String(b));

/** A list with column headings. A click on a heading sorts by it, and a second click reverses that. */
export function Table<T>({ label, layout, columns, of, filter, heights, id, row }: Props<T>) {
  const [order, setOrder] = useState({ column: -1, sign: 1 });
  const found = matching(of, row, filter);
  const value = columns[order.column]?.[1];
  const sorted = value
    ? found
        .map((item) => ({ item, key: value(item) }))
        .sort((a, b) => order.sign * compare(a.key, b.key))
        .map(({ item }) => item)
    : found;
  if (of.length === 0) return null;
  if (found.length === 0) return <Empty title={`No matching ${label.toLowerCase()}.`} />;
  return (
    <div class="table">
      <div class={`row headings ${layout}`} role="group" aria-label={`Sort ${label}`}>
        {columns.map(([heading, sorts], column) => {
          const chosen = column === order.column;
          return sorts ? (
            <button
              key={heading}
              aria-pressed={chosen}
              onClick={() => setOrder({ column, sign: chosen ? -order.sign : 1 })}
            >
              {heading}
              {chosen && (order.sign > 0 ? " ↑" : " ↓")}
            </button>
          ) : (
            <span key={heading}>{heading}</span>
          );
        })}
      </div>
      {heights ? (
        <Rows label={label} of={sorted} heights={heights} id={id} row={row} />
      ) : (
        <ul class="rows" aria-label={label}>
          {sorted.map((item) => (
            <li key={id(item)}>{row(item)}</li>
          ))}
        </ul>
      )}
    </div>
  );
}
