import { restart, rollback } from "./actions";
import { backUp } from "./backups";
import { ask } from "./dialog";
import { renew } from "./domains";
import { run } from "./runs";
import type { RemedyAction } from "./state-report";
import { mayAct, mayOperate, nodeName, swarm } from "./swarm";
import type { Service } from "./types";
import { resolve } from "./volume-actions";
import { stackOf } from "./words";

interface Button {
  label: string;
  open: () => void;
}

function ofService(id: string, label: string, open: (service: Service) => void): Button | undefined {
  const service = swarm.services.get(id);
  return service && mayOperate(stackOf(service.Spec.Labels)) ? { label, open: () => open(service) } : undefined;
}

const forAdmin = (label: string, open: () => void): Button | undefined => (mayAct("admin") ? { label, open } : undefined);

function retryDrain(node: string): void {
  ask({
    title: `Move the volumes of ${nodeName(node)} again?`,
    button: "Retry",
    request: () => ({ path: `nodes/${node}/drain`, body: { MoveVolumes: true } }),
  });
}

function restoreVolume(name: string): void {
  ask({
    title: `Restore ${name} from its last good backup?`,
    button: "Restore",
    destroys: true,
    request: () => ({ path: "swarm/backups/restore", body: { Names: [name] } }),
  });
}

/** Returns nothing if the user may not perform the action, or if it is new to this page. */
function buttonOf({ Kind, Target = "" }: RemedyAction): Button | undefined {
  switch (Kind) {
    case "restart-service":
      return ofService(Target, "Restart tasks", restart);
    case "roll-back-service":
      return ofService(Target, "Return to previous spec", rollback);
    case "run-job":
      return ofService(Target, "Retry the run", run);
    case "retry-drain":
      return forAdmin("Retry the move", () => retryDrain(Target));
    case "run-backup":
      return forAdmin("Retry the backup", backUp);
    case "restore-volume":
      return forAdmin("Return to the backup", () => restoreVolume(Target));
    case "renew-certificate":
      return forAdmin("Retry the order", () => renew({ Name: Target }));
    case "resolve-volume":
      return forAdmin("Choose the data", () => resolve(Target));
    default:
      return undefined;
  }
}

/** Shows a button for each action that the leader offers for a problem. */
export function RemedyButtons({ of = [] }: { of?: RemedyAction[] }) {
  const buttons = of.flatMap((action) => buttonOf(action) ?? []);
  if (buttons.length === 0) return null;
  return (
    <div class="buttons">
      {buttons.map(({ label, open }, at) => (
        <button key={at} onClick={open}>
          {label}
        </button>
      ))}
    </div>
  );
}
