import { useEffect, useState } from "preact/hooks";
import { get } from "./api";
import { indexed, type StateReport, type States } from "./state-report";
import { listen, swarm } from "./swarm";

/** The states of all services, projects and nodes, as the leader decides them. One request serves all views. */

/** States also change by time alone. */
const REFRESH_MS = 3_000;
const AFTER_CHANGE_MS = 300;

/** A swarm with this many tasks changes all the time, and its report is large. */
const LARGE_TASKS = 2_000;
const LARGE_REFRESH_MS = 5_000;

/** A request can wait long for a leader that has failed. Meanwhile, the last states may be too good. */
const ANSWER_MS_MAX = 3_000;

let states = indexed();
const views = new Set<() => void>();
let changed = false;
let started = false;

export const currentStates = (): States => states;

function publish(next: States): void {
  states = next;
  views.forEach((draw) => draw());
}

const fail = (error: string): void => publish({ ...indexed(), error });

async function load(): Promise<void> {
  const overdue = setTimeout(() => fail("The leader does not answer."), ANSWER_MS_MAX);
  try {
    publish(indexed(await get<StateReport>("swarm/states", { polling: 1 })));
  } catch (failure) {
    fail(failure instanceof Error ? failure.message : String(failure));
  } finally {
    clearTimeout(overdue);
  }
}

function isDue(ageMs: number): boolean {
  if (swarm.tasks.size >= LARGE_TASKS) return ageMs >= LARGE_REFRESH_MS;
  return changed || ageMs >= REFRESH_MS;
}

async function poll(): Promise<void> {
  listen(() => (changed = true));
  let loadedAt = -Infinity;
  for (;;) {
    const ageMs = Date.now() - loadedAt;
    const watched = views.size > 0 && !document.hidden;
    if (watched && isDue(ageMs)) {
      changed = false;
      await load();
      loadedAt = Date.now();
    } else if (!watched && states.report && ageMs > LARGE_REFRESH_MS) {
      publish(indexed()); // The next view must not show old states.
    }
    await new Promise((resolve) => setTimeout(resolve, AFTER_CHANGE_MS));
  }
}

/** Returns the states, and draws the view again when they have been read again. */
export function useStates(): States {
  const [, setDrawn] = useState(states);
  useEffect(() => {
    const draw = (): void => setDrawn(states);
    views.add(draw);
    draw();
    if (!started) {
      started = true;
      void poll();
    }
    return () => views.delete(draw);
  }, []);
  return states;
}
