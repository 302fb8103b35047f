import { useState } from "preact/hooks";
import { Empty, Labels, Link, Rows, Search, useClock, useSwarm } from "./parts";
import { LastDeploy } from "./progress";
import { Revisions } from "./revisions";
import { ServiceRow } from "./services";
import { nodeName, serviceName, swarm } from "./swarm";
import type { Network, Service, Stored, SwarmEvent } from "./types";
import { ago, alphabetic, byName, clock, count, isOver, stackOf } from "./words";

export function Stacks() {
  const { services } = useSwarm();
  const stacks = new Map<string, Service[]>();
  for (const service of services.values()) {
    const stack = stackOf(service.Spec.Labels);
    if (stack) stacks.set(stack, [...(stacks.get(stack) ?? []), service]);
  }
  return (
    <>
      <h1>Stacks</h1>
      {stacks.size === 0 ? (
        <Empty title="There are no stacks.">
          Deploy a Compose file: <code>swarm stack deploy -c compose.yaml shop</code>
        </Empty>
      ) : (
        [...stacks].sort().map(([stack, of]) => (
          <section key={stack} aria-label={stack}>
            <h2>
              {stack} <span class="dim">{count(of.length, "service")}</span>
            </h2>
            <LastDeploy stack={stack} />
            <ul class="rows">
              {of.sort(byName).map((service) => (
                <li key={service.ID}>
                  <ServiceRow service={service} />
                </li>
              ))}
            </ul>
            <Revisions stack={stack} />
          </section>
        ))
      )}
    </>
  );
}

function users(network: Network): Service[] {
  return [...swarm.services.values()]
    .filter(
      ({ ID, Spec, Endpoint }) =>
        [...(Spec.TaskTemplate.Networks ?? []), ...(Spec.Networks ?? [])].some(
          (each) => each.Target === network.Id || each.Target === network.Name,
        ) ||
        Endpoint?.VirtualIPs?.some((each) => each.NetworkID === network.Id) ||
        swarm.tasksOf.get(ID)?.some((task) => task.networks.some((each) => each.id === network.Id)),
    )
    .sort(byName);
}

export function Networks() {
  const { networks } = useSwarm();
  return (
    <>
      <h1>Networks</h1>
      {networks.length === 0 && <Empty title="There are no networks." />}
      {[...networks]
        .sort((a, b) => alphabetic(a.Name, b.Name))
        .map((network) => (
          <section key={network.Id} class="card" aria-label={network.Name}>
            <h2>
              {network.Name}{" "}
              <span class="dim">
                {network.Driver}
                {network.Ingress ? ", ingress" : ""}
                {network.Internal ? ", internal" : ""}
                {network.Attachable ? ", attachable" : ""}{" "}
                {network.IPAM?.Config?.map((each) => each.Subnet).join(", ")}
              </span>
            </h2>
            <Members of={network} />
          </section>
        ))}
    </>
  );
}

function Members({ of }: { of: Network }) {
  const found = users(of);
  if (found.length === 0) return <p class="dim">No services are attached.</p>;
  return (
    <ul class="members">
      {found.map((service) => {
        const address = service.Endpoint?.VirtualIPs?.find((each) => each.NetworkID === of.Id)?.Addr;
        const tasks = (swarm.tasksOf.get(service.ID) ?? []).filter((task) => !isOver(task));
        const addresses = tasks.flatMap((task) =>
          task.networks.filter((each) => each.id === of.Id).flatMap((each) => each.addresses),
        );
        return (
          <li key={service.ID}>
            <Link to={`services/${service.ID}`}>{service.Spec.Name}</Link>{" "}
            <span class="dim">
              {address && `virtual IP ${address.replace(/\/.*/, "")}, `}
              {count(tasks.length, "task")}
              {addresses.length > 0 && `: ${addresses.slice(0, 20).join(", ").replace(/\/\d+/g, "")}`}
              {addresses.length > 20 && " …"}
            </span>
          </li>
        );
      })}
    </ul>
  );
}

/** Secrets and configs. What is in a secret, no page can know. */
export function StoredObjects({ kind }: { kind: "secrets" | "configs" }) {
  const swarm = useSwarm();
  useClock();
  const title = kind === "secrets" ? "Secrets" : "Configs";
  const uses = (object: Stored): Service[] =>
    [...swarm.services.values()].filter(({ Spec: { TaskTemplate } }) => {
      const of = TaskTemplate.ProcessSpec ?? TaskTemplate.ContainerSpec;
      return (kind === "secrets" ? of?.Secrets : of?.Configs)?.some(
        (each) => each.SecretID === object.ID || each.ConfigID === object.ID,
      );
    });
  return (
    <>
      <h1>{title}</h1>
      {swarm[kind].length === 0 && (
        <Empty title={`There are no ${kind}.`}>
          Create one: <code>swarm {kind.slice(0, -1)} create NAME FILE</code>
        </Empty>
      )}
      <ul class="rows">
        {[...swarm[kind]].sort(byName).map((object) => {
          const by = uses(object);
          return (
            <li key={object.ID}>
              <div class="row stored-row">
                <b>{object.Spec.Name}</b>
                <span>
                  {by.length === 0 ? (
                    <span class="dim">not used by any service</span>
                  ) : (
                    by.map((service) => (
                      <Link key={service.ID} to={`services/${service.ID}`} class="spaced">
                        {serviceName(service.ID)}
                      </Link>
                    ))
                  )}
                </span>
                <Labels of={object.Spec.Labels} />
                <span class="dim">{ago(Date.parse(object.CreatedAt))}</span>
              </div>
            </li>
          );
        })}
      </ul>
    </>
  );
}

/** Events run such words together. */
const WORDS: Record<string, string> = { desiredstate: "desired state", updatestate: "update" };

/** What an event changed, and else what it says of the object. */
function described({ Actor: { Attributes: said } }: SwarmEvent): string {
  const changed = Object.keys(said)
    .filter((key) => key.endsWith(".new"))
    .map((key) => {
      const what = key.slice(0, -".new".length);
      const [before, after] = [said[`${what}.old`], said[key]].map((value) =>
        !value ? "none" : what === "node" ? nodeName(value) : value,
      );
      return `${WORDS[what] ?? what}: ${before} → ${after}`;
    });
  return changed.length > 0 ? changed.join(", ") : said.state ? `state: ${said.state}` : "";
}

/** Of a task without its id, which says nothing to people. */
const nameOf = ({ Actor: { ID, Attributes } }: SwarmEvent): string =>
  (Attributes.name ?? ID).replace(`.${ID}`, "");

export function Events() {
  const { events } = useSwarm();
  const [text, setText] = useState("");
  const found = events.filter((event) => JSON.stringify(event).includes(text));
  return (
    <>
      <header class="head">
        <h1>Events</h1>
        <Search label="Filter by type, name or id" value={text} set={setText} />
      </header>
      {found.length === 0 ? (
        <Empty title={events.length === 0 ? "No recent events." : "No matching events."} />
      ) : (
        <Rows
          label="Events"
          of={found}
          heights={[32, 52]}
          id={(event) => `${event.timeNano}${event.Actor.ID}${described(event)}`}
          row={(event) => (
            <div class="row event-row">
              <time class="dim">{clock(event.time * 1000)}</time>
              <span>
                {event.Type} {event.Action}
              </span>
              <span class="clip" title={event.Actor.ID}>
                {nameOf(event)}
              </span>
              <code class="dim clip">{described(event)}</code>
            </div>
          )}
        />
      )}
    </>
  );
}
