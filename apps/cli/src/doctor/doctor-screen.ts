import { whatToDo } from "../scan/checks.ts";
import { stateWord, table, tint } from "../screens/table.ts";
import type { Diagnosis } from "./doctor.ts";
import type { FindingState } from "./finding.ts";

const worstFirst: readonly FindingState[] = ["failed", "unknown", "warning", "ok"];

/** Check names are identifiers in the JSON output, so these differ only on screen. */
const titles: Readonly<Record<string, string>> = {
  "node id": "node ID",
  "own checks": "custom checks",
  "owners of GPU work": "job attribution",
};

/** Every finding on a line, what to do about the bad ones, and their count. */
export function doctorScreen({ host, user, findings }: Diagnosis): string {
  const facts = [
    ["host", host],
    ["user", `${user}: for accurate results, run as the agent's user, with the agent's environment`],
  ];
  const counts = worstFirst
    .map((state) => [findings.filter((one) => one.state === state).length, state] as const)
    .filter(([count]) => count > 0);
  const blocks = [
    facts.map(([name = "", text = ""]) => `${tint(name.padEnd(6), "dim")}${text}`).join("\n"),
    table(
      ["CHECK", "STATE", "DETAILS"],
      findings.map(({ check, state, text }) => [titles[check] ?? check, stateWord(state), text]),
    ),
    whatToDo(findings.map(({ check, nextStep }) => ({ check: titles[check] ?? check, action: nextStep }))),
    counts
      .map(([count, state]) => `${count} ${state}${state === "warning" && count > 1 ? "s" : ""}`)
      .join(", "),
  ];
  return blocks.filter((block) => block !== null).join("\n\n");
}
