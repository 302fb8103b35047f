import { useState } from "preact/hooks";
import { Empty, Labels, Link, useClock, useSwarm } from "./parts";
import { belongsToProxy } from "./sites";
import { serviceName, swarm } from "./swarm";
import { Table } from "./table";
import type { Network, Service, Stored } from "./types";
import { ago, alphabetic, byName, count, isOver } from "./words";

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
      <Table
        label="Networks"
        layout="network-row"
        columns={[
          ["Name", (network) => network.Name],
          ["Driver", (network) => network.Driver],
          ["Subnets", (network) => network.IPAM?.Config?.[0]?.Subnet ?? ""],
          ["Services", (network) => users(network).length],
        ]}
        of={[...networks].sort((a, b) => alphabetic(a.Name, b.Name))}
        id={(network) => network.Id}
        row={(network) => (
          <div class="row network-row">
            <b>{network.Name}</b>
            <span class="dim">
              {network.Driver}
              {network.Ingress ? ", ingress" : ""}
              {network.Internal ? ", internal" : ""}
              {network.Attachable ? ", attachable" : ""}
            </span>
            <span>{network.IPAM?.Config?.map((each) => each.Subnet).join(", ")}</span>
            <Members of={network} />
          </div>
        )}
      />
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
  const [withProxy, setWithProxy] = useState(false);
  const ofProxy = swarm[kind].filter((object) => belongsToProxy(object.Spec)).length;
  const listed = swarm[kind].filter((object) => withProxy || !belongsToProxy(object.Spec));
  const uses = (object: Stored): Service[] =>
    [...swarm.services.values()].filter(({ Spec: { TaskTemplate } }) => {
      const of = TaskTemplate.ProcessSpec ?? TaskTemplate.ContainerSpec;
      return (kind === "secrets" ? of?.Secrets : of?.Configs)?.some(
        (each) => each.SecretID === object.ID || each.ConfigID === object.ID,
      );
    });
  return (
    <>
      <header class="head">
        <h1>{title}</h1>
        {ofProxy > 0 && (
          <div class="buttons">
            <button aria-pressed={withProxy} onClick={() => setWithProxy(!withProxy)}>
              Show the proxy's ({ofProxy})
            </button>
          </div>
        )}
      </header>
      {listed.length === 0 && (
        <Empty title={`There are no ${kind}.`}>
          Create one: <code>swarm {kind.slice(0, -1)} create NAME FILE</code>
        </Empty>
      )}
      <Table
        label={title}
        layout="stored-row"
        columns={[
          ["Name", (object) => object.Spec.Name],
          ["Services", (object) => uses(object).length],
          ["Labels"],
          ["Created", (object) => Date.parse(object.CreatedAt)],
        ]}
        of={listed.sort(byName)}
        id={(object) => object.ID}
        row={(object) => {
          const by = uses(object);
          return (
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
          );
        }}
      />
    </>
  );
}
