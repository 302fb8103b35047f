import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { get } from "./api";
import { useFetched } from "./fetched";
import { Facts, Link } from "./parts";
import { mayOperate, swarm } from "./swarm";
import type { Reference, Service } from "./types";
import { bytes, cpus, isProcess, mode, portText, program, replicas, stackOf } from "./words";

/** A service's spec as people read it, and as it is. */
export function Spec({ service }: { service: Service }) {
  const [raw, setRaw] = useState(false);
  const [revealed, setRevealed] = useState(false);
  const { value: whole, error } = useFetched(`${revealed} ${service.Version.Index}`, async () =>
    revealed ? (await get<Service[]>("services", { filters: { id: [service.ID] } }))[0] : undefined,
  );
  const shown = whole ?? service;
  return (
    <>
      <p class="tools">
        <button aria-pressed={raw} onClick={() => setRaw(!raw)}>
          JSON
        </button>
        {mayOperate(stackOf(service.Spec.Labels)) && (
          <button aria-pressed={revealed} onClick={() => setRevealed(!revealed)}>
            Show values
          </button>
        )}
      </p>
      {error && <p class="refusal">Cannot load the values: {error}</p>}
      {!revealed && !service.ValuesHidden ? (
        <p class="dim">This daemon's version cannot hide the spec's values, so the spec appears only with them.</p>
      ) : raw ? (
        <pre class="json" tabIndex={0}>
          {JSON.stringify(shown.Spec, null, 2)}
        </pre>
      ) : (
        <Facts of={readable(shown)} />
      )}
    </>
  );
}

const lines = (texts?: (string | undefined)[] | null): ComponentChildren =>
  texts?.length ? texts.map((text) => <code class="line">{text}</code>) : undefined;

const nanos = (value?: number): string => `${(value ?? 0) / 1e9} s`;

function room(of?: { NanoCPUs?: number; MemoryBytes?: number }): string | undefined {
  const parts = [of?.NanoCPUs && cpus(of.NanoCPUs), of?.MemoryBytes && bytes(of.MemoryBytes)];
  return parts.filter(Boolean).join(", ") || undefined;
}

/** Only what says something: an empty line would not. */
function readable({ Spec: spec, PreviousSpec: previous }: Service): [string, ComponentChildren][] {
  const task = spec.TaskTemplate;
  const program_ = task.ProcessSpec ?? task.ContainerSpec;
  const container = task.ContainerSpec;
  const wanted = replicas(spec);
  const networks = task.Networks ?? spec.Networks ?? [];
  const restart = task.RestartPolicy;
  const update = spec.UpdateConfig;
  const all: [string, ComponentChildren][] = [
    [isProcess(spec) ? "Command" : "Image", <code>{program(spec)}</code>],
    ["Command", isProcess(spec) ? undefined : lines(container?.Command)],
    ["Arguments", isProcess(spec) ? undefined : lines(container?.Args)],
    ["Mode", wanted === undefined ? mode(spec) : `${mode(spec)}, ${wanted}`],
    ["Environment", lines(program_?.Env)],
    ["Labels", lines(Object.entries(spec.Labels ?? {}).map(([key, value]) => `${key}=${value}`))],
    ["Reservations per task", room(task.Resources?.Reservations)],
    ["Limits per task", room(task.Resources?.Limits)],
    ["Placement", lines(task.Placement?.Constraints)],
    ["Ports", lines(spec.EndpointSpec?.Ports?.map(portText))],
    [
      "Networks",
      networks.length
        ? lines(
            networks.map(
              ({ Target }) => swarm.networks.find((each) => each.Id === Target)?.Name ?? Target,
            ),
          )
        : undefined,
    ],
    [
      "Mounts",
      lines(
        container?.Mounts?.map(
          (each) => `${each.Source ?? each.Type} → ${each.Target}${each.ReadOnly ? " (read-only)" : ""}`,
        ),
      ),
    ],
    ["Secrets", references(program_?.Secrets, "secrets")],
    ["Configs", references(program_?.Configs, "configs")],
    [
      "Restart policy",
      restart && `${restart.Condition ?? "any"}, after ${nanos(restart.Delay)}`,
    ],
    [
      "Update policy",
      update &&
        `${update.Parallelism || "all"} at a time, ${update.Order ?? "stop-first"}, on failure ${update.FailureAction ?? "pause"}`,
    ],
    ["Previous version", previous && <code>{program(previous)}</code>],
  ];
  return all.filter(([, value]) => value !== undefined && value !== null);
}

function references(of: Reference[] | null | undefined, to: "secrets" | "configs"): ComponentChildren {
  if (!of?.length) return undefined;
  return of.map((each) => {
    const id = each.SecretID ?? each.ConfigID ?? "";
    const target = each.File?.Name;
    return (
      <Link key={`${id} ${target}`} to={to} class="line">
        {swarm[to].find((known) => known.ID === id)?.Spec.Name ?? id}
        {target && ` → ${target}`}
      </Link>
    );
  });
}
