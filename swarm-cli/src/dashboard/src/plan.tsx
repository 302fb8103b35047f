import { type EffectGroup, grouped, type Plan } from "./preview";
import { count } from "./words";

const SIGNS: Record<string, string> = { add: "+", remove: "−", change: "~" };
const RESTARTS_MAX = 20;

export function Warnings({ of }: { of: string[] }) {
  return of.map((warning) => (
    <p key={warning} class="notice">
      <b>Warning:</b> {warning}
    </p>
  ));
}

function Effects({ of: { topic, harmful, texts } }: { of: EffectGroup }) {
  const title = harmful ? `Warning: ${topic}` : topic;
  return (
    <div class={harmful ? "effects refusal" : "effects"}>
      <b>{title}</b>
      <ul aria-label={title} tabIndex={0}>
        {texts.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </div>
  );
}

export function PlanView({ of }: { of: Plan }) {
  const groups = grouped(of.Effects ?? []);
  return (
    <>
      {of.IncompleteReason && <p class="refusal">The effects could not be fully predicted: {of.IncompleteReason}</p>}
      {groups.map((group) => (
        <Effects key={`${group.topic} ${group.harmful}`} of={group} />
      ))}
      {!!of.UnlistedEffects && <p class="dim">And {count(of.UnlistedEffects, "more effect")}.</p>}
      <Warnings of={of.Warnings} />
      {of.Notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
      {groups.length === 0 && of.Restarts.length > 0 && (
        <p>
          Replaces {count(of.Restarts.length, "task")}: {of.Restarts.slice(0, RESTARTS_MAX).join(", ")}
          {of.Restarts.length > RESTARTS_MAX && " …"}
        </p>
      )}
      {of.Services.length > 0 && (
        <ul class="plan" aria-label="Changes" tabIndex={0}>
          {of.Services.map((service) => (
            <li key={service.Name}>
              <b>{service.Name}</b> <span class="dim">will be {service.Action}</span>
              {service.Fields.map(({ Action, Text }) => (
                <code key={Text} class={`line ${Action}`}>
                  {SIGNS[Action]} {Text}
                </code>
              ))}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
