import {
  automationWarnings,
  limitTexts,
  noAutomationText,
  pauseText,
  policyTexts,
  repairTimeline,
  repairTitle,
} from "@ringrift/presentation/internal";
import type { Automation, AutomationAnswer, Repair } from "@ringrift/protocol/internal";
import { dateTime, signed, table, wrap } from "./table.ts";

export function automationScreen(automation: AutomationAnswer): string {
  const { pause, policies, limits, requeue, repairs, obstacle } = automation;
  const isActive = policies.length > 0 || requeue?.mode === "act";
  const unpaused =
    isActive && obstacle !== undefined
      ? warningLine(`Automation is enabled, but cannot act: ${obstacle}.`)
      : signed("ok", isActive ? "Automation is active." : "Automation is not paused.");
  return [
    pause === null
      ? [
          unpaused,
          ...automationWarnings(automation).map(warningLine),
          ...(isActive ? ["  To pause: ringrift automation pause"] : []),
        ].join("\n")
      : automationNotice(automation),
    policyLines(automation).join("\n"),
    ...(limits ? [["Safety limits:", ...limitTexts(limits).map((text) => wrap(text, 2))].join("\n")] : []),
    ...(repairs.length === 0 ? [] : [table(["NODE", "REPAIR", "STEP"], repairs.map(repairRow))]),
    ...(pause === null
      ? []
      : [
          wrap(
            "Alerts, manual repairs, daemon restarts, and reboots, validations or job restarts that have already started continue.",
            0,
          ),
        ]),
  ].join("\n\n");
}

/** The pause, and why job restarts are unavailable. Empty if neither applies. */
export function automationNotice(automation: Automation): string {
  const { pause } = automation;
  if (pause === null)
    return automationWarnings({ ...automation, warnings: [] })
      .map(warningLine)
      .join("\n");
  const lines = [pauseText(pause, dateTime), ...automationWarnings(automation)].map(warningLine);
  return [...lines, "  To resume: ringrift automation resume"].join("\n");
}

export function policyLines(automation: Automation): string[] {
  const texts = policyTexts(automation);
  if (texts.length === 0) return [`${noAutomationText}: ringrift manual recovery`];
  return texts.map((text) => wrap(text, 2).trimStart());
}

function warningLine(text: string): string {
  return signed("warning", wrap(text, 2).trimStart());
}

function repairRow(repair: Repair): string[] {
  const current = repairTimeline(repair).findLast(({ at }) => at !== null);
  return [repair.node, repairTitle(repair), current ? `${current.label}: ${current.state}` : ""];
}
