import { textLines } from "./result-text.ts";
import { failed, passed, type ToolOutput, untested, type Verdict } from "./verdict.ts";

/** UNKNOWN of a Nagios plugin, and the codes with which chroot or a shell reports that a program did not start. */
const untestedCodes = [3, 125, 126, 127];

/** Judges a site's test by its exit code. Its last line of output is the summary. */
export function judgeSiteTest({ code, stdout, stderr }: ToolOutput): Verdict {
  const [out, error] = [stdout, stderr].map((text) => textLines(text).at(-1));
  if (code === 0) return passed(out ?? "Exit code 0.");
  const summary = `Exit code ${code}. ${out ?? error ?? ""}`;
  const notes = out !== undefined && error !== undefined ? [error] : [];
  return code === null || untestedCodes.includes(code)
    ? { ...untested(summary, "Run the test's command on the node to see what it needs."), notes }
    : {
        ...failed(summary, "Keep the node drained. Run the test's command on the node for its full output."),
        notes,
      };
}
