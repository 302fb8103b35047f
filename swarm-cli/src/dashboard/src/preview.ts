import { ApiError, type Request, submit } from "./api";

/** One consequence of a request, as the leader has simulated it. */
export interface Effect {
  Kind: string;
  Text: string;
  Harmful?: boolean;
}

/** The response of a route under /preview. An older leader omits the optional fields. */
export interface Plan {
  Services: { Name: string; Action: string; Fields: { Action: string; Text: string; Hidden: boolean }[] }[];
  Restarts: string[];
  Warnings: string[];
  Notes: string[];
  Effects?: Effect[];
  UnlistedEffects?: number;
  /** Why the effects are unknown or unreliable. */
  IncompleteReason?: string;
  NothingToDo?: boolean;
  Confirmation?: string;
}

export interface EffectGroup {
  topic: string;
  harmful: boolean;
  texts: string[];
}

const UNAVAILABLE: Plan = {
  Services: [],
  Restarts: [],
  Warnings: ["A manager runs an older version, so this action has no preview."],
  Notes: [],
};

/** By the first word of an effect's kind, in the order in which they are shown. */
const TOPICS = new Map([
  ["data", "Data"],
  ["site", "Sites"],
  ["managers", "Managers"],
  ["task", "Tasks"],
]);
const OTHER_TOPIC = "Other effects";

/** Asks the leader what a request would do. Fails if the leader would reject the request. */
export async function planOf(request: Request, showValues: boolean, signal: AbortSignal): Promise<Plan> {
  const query = showValues ? { ...request.query, showValues } : request.query;
  try {
    return (await submit({ ...request, path: `preview/${request.path}`, query }, signal)) as Plan;
  } catch (failure) {
    if (failure instanceof ApiError && (failure.status === 501 || failure.message === "page not found")) {
      return UNAVAILABLE;
    }
    throw failure;
  }
}

export const hidesValues = (plan: Plan): boolean =>
  plan.Services.some((service) => service.Fields.some((field) => field.Hidden));

export const isHarmless = (plan: Plan): boolean =>
  plan.Warnings.length === 0 && !plan.IncompleteReason && !plan.Effects?.some((effect) => effect.Harmful);

/** Ignores numbers, because a warning may quote an error with a port or a time. */
const gist = (warning: string): string => warning.replace(/\d+/g, "0");

export const unseenWarnings = (warnings: string[], seen: Plan): string[] =>
  warnings.filter((warning) => !seen.Warnings.map(gist).includes(gist(warning)));

const topicOf = ({ Kind }: Effect): string => TOPICS.get(Kind.split("-")[0] ?? "") ?? OTHER_TOPIC;

const ALIKE_MAX = 3;

/** Equal for the replicas of a service that wait for the same reason. */
const likeness = ({ Kind, Text }: Effect): string =>
  Kind === "task-waits" ? Text.replace(/^(\S+)\.\d+ /, "$1 ") : Text;

/** Returns the effects' texts, with one line for many replicas that wait alike. */
function folded(effects: Effect[]): string[] {
  const alike = new Map<string, string[]>();
  for (const effect of effects) {
    const key = likeness(effect);
    alike.set(key, [...(alike.get(key) ?? []), effect.Text]);
  }
  return [...alike.values()].flatMap((texts) =>
    texts.length > ALIKE_MAX ? [`${texts[0]} (likewise ${texts.length - 1} more replicas)`] : texts,
  );
}

/** Groups effects by their topic. The harmful groups come first. */
export function grouped(effects: Effect[]): EffectGroup[] {
  const groups: EffectGroup[] = [];
  for (const harmful of [true, false]) {
    for (const topic of [...TOPICS.values(), OTHER_TOPIC]) {
      const texts = folded(
        effects.filter((effect) => Boolean(effect.Harmful) === harmful && topicOf(effect) === topic),
      );
      if (texts.length > 0) groups.push({ topic, harmful, texts });
    }
  }
  return groups;
}
