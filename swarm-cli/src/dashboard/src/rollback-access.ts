import type { Question } from "./dialog";
import { swarm } from "./swarm";
import type { Service } from "./types";

/** From this feature level, a rollback can keep the current access rules. */
const KEEP_ACCESS_LEVEL = 12;

const ACCESS_LABEL = /^dev\.swarm\.domain\.(allow|basic-auth|forward-auth)(@|$)/;

const hasAccessRules = (service: Service): boolean =>
  Object.keys(service.Spec.Labels ?? {}).some((key) => ACCESS_LABEL.test(key));

/** Offers a rollback's choice about access, if one of the services has a protected route. */
export function accessField(services: Service[]): Question["field"] {
  if (!services.some(hasAccessRules)) return undefined;
  const canKeep = (swarm.info.Swarm?.Cluster?.FeatureLevel ?? 0) >= KEEP_ACCESS_LEVEL;
  return {
    label: "If the earlier access rules admit more requests",
    value: canKeep ? "keep" : "refuse",
    choices: [
      canKeep ? ["keep", "Keep the current rules"] : ["refuse", "Do not roll back"],
      ["widen", "Restore the earlier rules"],
    ],
  };
}

/** `choice` is empty if the dialog offered none. */
export const accessQuery = (choice: string): Record<string, string> => (choice ? { access: choice } : {});
