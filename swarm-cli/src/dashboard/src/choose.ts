import type { Request } from "./api";
import { ask, type Question } from "./dialog";

/** One answer that the leader offers, and the request that it stands for. */
export interface Option {
  text: string;
  request: Request;
}

/** Asks a question whose options come from the leader. Its first option is the default. */
export async function choose(
  question: Omit<Question, "field" | "request">,
  label: string,
  load: () => Promise<Option[]>,
): Promise<void> {
  const page = location.hash;
  const complete = await load().then(
    (options) => withOptions(question, label, options),
    (failure: Error) => refused(question, failure),
  );
  if (location.hash === page) ask(complete);
}

function withOptions(question: Omit<Question, "request">, label: string, options: Option[]): Question {
  const [first] = options;
  if (!first) return refused(question, new Error("There is nothing to choose from."));
  return {
    ...question,
    field: { label, value: "0", choices: options.map(({ text }, index) => [String(index), text]) },
    request: (index) => (options[Number(index)] ?? first).request,
  };
}

const refused = (question: Omit<Question, "request">, failure: Error): Question => ({
  ...question,
  request: () => Promise.reject(failure),
});
