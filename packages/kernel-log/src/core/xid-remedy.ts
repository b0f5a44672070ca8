import { advise, type Remedy, remedyText } from "@ringrift/protocol/internal";
import type { LoggedFault } from "./kernel-memory.ts";
import {
  causeOfCleanup,
  type ErrorAction,
  recoveryChange,
  switchHot,
  workRemoved,
  xidEntry,
} from "./xid-catalog.ts";

export const actionRemedies: Readonly<Record<ErrorAction, Remedy>> = {
  ignore: [advise.note("No action required. Check other errors logged at the same time for the cause.")],
  restart_app: [
    advise.task("Restart the application."),
    advise.note("If other applications also fail, have the GPU inspected."),
  ],
  reset_gpu: [advise.drain(), advise.resetGpu("Reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot.")],
  reboot: [advise.drain(), advise.reboot(), advise.note("If the fault recurs, have the hardware inspected.")],
  inspect_hardware: [advise.drain(), advise.service("Have the hardware inspected.")],
};

/** Replaces the remedy of the action for an application error. */
export const programRemedy: Remedy = [
  advise.note("This is an application error, not a GPU fault."),
  advise.task("Check the job log."),
  advise.note("If different applications fail on this GPU, have it inspected."),
];

const recurring = [
  ...actionRemedies.inspect_hardware,
  advise.note("The error has persisted across resets and reboots."),
];
const manualRecovery = [
  advise.task("Check other errors logged at the same time."),
  advise.note("For an IMEX domain error, restart nvidia-imex on all nodes in the NVLink domain."),
];
const switchFailed = [
  advise.note("An NVSwitch failed."),
  advise.drain(),
  advise.resetGpu("Reset all the node's GPUs and switches together, or reboot it."),
];

type XidFault = Pick<LoggedFault, "key" | "action" | "reason" | "summary">;

/** The remedy of an Xid or SXid. It follows from the saved code and action, so it survives a restart. */
export function xidRemedy({ key, action, reason, summary }: XidFault): Remedy {
  const [log, , number] = key.split("/");
  const code = Number(number);
  if (log === "sxid") return switchRemedy(code, action);
  const cause = code === workRemoved && summary !== undefined ? causeOfCleanup(reason) : null;
  const entry = xidEntry(cause?.code ?? code);
  const noted = (text?: string, steps = actionRemedies[action]): Remedy =>
    text === undefined ? steps : [...steps, advise.note(text)];
  if (action === "inspect_hardware" && entry?.action !== action) return recurring;
  if (cause !== null)
    return noted(
      `This is not an application error. The cause is Xid ${cause.code}${cause.mayBeOfPeer ? ", which may originate on another GPU in the job" : ""}.`,
    );
  if (entry === null)
    return noted(`This version does not recognize Xid ${code}; see the NVIDIA Xid catalog.`);
  if (entry.ofProgram === true) return summary === undefined ? noted(entry.advice, programRemedy) : noted();
  if (code === recoveryChange) return action === "restart_app" ? manualRecovery : noted(entry.advice);
  if (code === 94 && action === "reset_gpu")
    return noted("Workloads on other MIG instances can finish first.");
  // A following error can raise a reset to a reboot.
  return noted(action === "reboot" && entry.action !== action ? undefined : entry.advice);
}

function switchRemedy(code: number, action: ErrorAction): Remedy {
  if (action === "inspect_hardware") return recurring;
  if (action === "reset_gpu") return switchFailed;
  if (action !== "restart_app") return actionRemedies[action];
  return code === switchHot
    ? [advise.task("Check fans, airflow and inlet temperature.")]
    : [...actionRemedies[action], advise.note("Look up the code in the NVIDIA SXid documentation.")];
}

/** The fault with the advice text that the saved state, events and check details contain. */
export function withXidAdvice<Own extends XidFault>(fault: Own): Own & Pick<LoggedFault, "advice"> {
  return { ...fault, advice: remedyText(xidRemedy(fault)) };
}
