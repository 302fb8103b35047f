// Builds the requests that edit a spec. Each reads its object again, and so keeps other changes.
import { get, type Request } from "./api";
import type { Node, Service, ServiceSpec } from "./types";

async function latest<T>(kind: string, id: string): Promise<T> {
  const [found] = await get<T[]>(kind, { filters: { id: [id] } });
  if (!found) throw new Error("The object no longer exists.");
  return found;
}

export async function edit(
  id: string,
  change: (spec: ServiceSpec) => void,
  query: Record<string, string> = {},
): Promise<Request> {
  const service = await latest<Service>("services", id);
  change(service.Spec);
  return { path: `services/${id}/update`, query: { version: service.Version.Index, ...query }, body: service.Spec };
}

export async function scaled(id: string, value: string): Promise<Request> {
  if (!/^\d+$/.test(value)) throw new Error("Replicas must be a whole number, 0 or more.");
  return edit(id, (spec) => {
    spec.Mode = { Replicated: { Replicas: Number(value) } };
  });
}

export async function editNode(id: string, change: (spec: Node["Spec"]) => void): Promise<Request> {
  const node = await latest<Node>("nodes", id);
  change(node.Spec);
  return { path: `nodes/${id}/update`, query: { version: node.Version.Index }, body: node.Spec };
}
