import { type ErrorAction, xidCatalog } from "../../packages/kernel-log/src/core/xid-catalog.ts";
import { actionRemedies, programRemedy } from "../../packages/kernel-log/src/core/xid-remedy.ts";
import { remedyText } from "../../packages/protocol/src/internal.ts";
import { capitalized, type GeneratedPage, markdownTable, pageWithReference } from "../generated-page.ts";

const actionNames: Readonly<Record<ErrorAction, string>> = {
  ignore: "None",
  restart_app: "Restart application",
  reset_gpu: "Reset GPU",
  reboot: "Reboot",
  inspect_hardware: "Inspect hardware",
};
const programAction = "Debug application";
const inspectAdvice = "If the error recurs, have the GPU inspected.";

/** Every Xid that the agent recognizes, with its recommended action. */
export function xidPage(): GeneratedPage {
  const actions = Object.entries(actionNames).map(([action, name]) => [
    name,
    remedyText(actionRemedies[action as ErrorAction]),
  ]);
  const codes = xidCatalog.map(({ code, name, action, advice = "", ofProgram }) => [
    `Xid ${code}`,
    capitalized(name),
    [ofProgram === true ? programAction : actionNames[action], ...(advice === "" ? [] : [advice])]
      .join(". ")
      .replace(`. ${inspectAdvice}`, " (†)"),
  ]);
  return pageWithReference("docs/reference/xid.md", "the Xid catalog in packages/kernel-log", [
    "## Recommended actions",
    markdownTable(["Action", "Procedure"], [...actions, [programAction, remedyText(programRemedy)]]),
    "## Xid codes",
    `(†) ${inspectAdvice}`,
    markdownTable(["Code", "Description", "Action"], codes),
  ]);
}
