import {
  type Automation,
  type AutomationAnswer,
  pauseText,
  policyText,
  type Repair,
  repairStepLabels,
  repairTitle,
} from "@ringrift/protocol/internal";
import { dateTime, signed, table, wrap } from "./table.ts";

export function automationScreen(automation: AutomationAnswer): string {
  const { pause, policies, warnings, repairs } = automation;
  const unpaused = signed("ok", policies.length > 0 ? "Automation is active." : "Automation is not paused.");
  return [
    pause === null ? [unpaused, ...warnings.map(warningLine)].join("\n") : pauseBlock(automation),
    policyLines(automation).join("\n"),
    ...(repairs.length === 0 ? [] : [table(["NODE", "REPAIR", "STEP"], repairs.map(repairRow))]),
    ...(pause === null
      ? []
      : [
          wrap(
            "Alerts, manual repairs, daemon restarts, and reboots or validations that have already started continue.",
            0,
          ),
        ]),
  ].join("\n\n");
}

/** Empty unless automation is paused. */
export function pauseBlock({ pause, warnings }: Automation): string {
  if (pause === null) return "";
  const lines = [pauseText(pause, dateTime), ...warnings].map(warningLine);
  return [...lines, "  To resume: ringrift automation resume"].join("\n");
}

export function policyLines({ policies }: Automation): string[] {
  if (policies.length === 0)
    return ["No automatic drains or repairs are enabled: ringrift manual automation"];
  return policies.map((policy) => wrap(policyText(policy), 2).trimStart());
}

function warningLine(text: string): string {
  return signed("warning", wrap(text, 2).trimStart());
}

function repairRow(repair: Repair): string[] {
  const current = repair.steps.at(-1);
  return [
    repair.node,
    repairTitle(repair),
    current ? `${repairStepLabels[current.step]}: ${current.state}` : "",
  ];
}
