import { State } from "./parts";
import { lookOfState, type ObjectState, wordOfState } from "./state-report";
import { useStates } from "./states";

/** Returns the word for an object's state, which it lacks until the leader has reported one. */
export function useStateWord(object?: ObjectState): string {
  const { error } = useStates();
  return object || error !== undefined ? wordOfState(object) : "loading…";
}

export function StatePill({ of }: { of?: ObjectState }) {
  const look = lookOfState(of);
  const word = useStateWord(of);
  return (
    <span class={`pill ${look}`}>
      <State look={look}>{word}</State>
    </span>
  );
}
