import type { Period } from "./log-sources";

interface TimedRun {
  Number: number;
  StartedAt?: string;
  EndedAt?: string;
}

/** For the oldest known run, whose predecessor's end is unknown. */
const MARGIN_SECONDS = 5;

const seconds = (time?: string): number => Date.parse(time ?? "") / 1000;

const between = (earlier: TimedRun, later: TimedRun): number =>
  (seconds(earlier.EndedAt ?? later.StartedAt) + seconds(later.StartedAt)) / 2;

/**
 * Returns the period of a run's output. A run has the leader's times and a line has its node's, so
 * the period reaches halfway to the neighboring runs.
 */
export function periodOfRun(runs: TimedRun[], number: number): Period | undefined {
  const started = runs.filter((run) => run.StartedAt).sort((a, b) => a.Number - b.Number);
  const at = started.findIndex((run) => run.Number === number);
  const [previous, run, next] = [started[at - 1], started[at], started[at + 1]];
  if (!run) return undefined;
  const since = previous ? between(previous, run) : seconds(run.StartedAt) - MARGIN_SECONDS;
  return next ? { since, until: between(run, next) } : { since };
}
