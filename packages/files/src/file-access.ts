// access(2), and therefore `existsSync` and `accessSync`, ignores the capabilities of a non-root process. The
// installed agent is one: it can open files that those functions report as missing or forbidden.
import fs from "node:fs";
import { hasCode } from "./error-code.ts";

/** Whether this process can see the path. False on any error, so use `pathExists` for state files. */
export function isPresent(path: string): boolean {
  try {
    return fs.statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return false;
  }
}

/** Does not open the file, which would disturb the writer of a pipe. @throws the system error */
export function assertAccess(path: string, use: "read" | "execute"): void {
  try {
    fs.accessSync(path, use === "read" ? fs.constants.R_OK : fs.constants.X_OK);
  } catch (error) {
    if (!hasCode(error, ["EACCES"]) || process.getuid?.() === 0 || !hasDacOverride()) throw error;
    const { mode } = fs.statSync(path);
    if (use === "execute" && (mode & 0o111) === 0) throw error;
  }
}

/** CAP_DAC_OVERRIDE is bit 1 of the effective set. */
function hasDacOverride(): boolean {
  try {
    const lastDigit = /^CapEff:.*(\w)$/m.exec(fs.readFileSync("/proc/self/status", "utf8"))?.[1];
    return (Number.parseInt(lastDigit ?? "0", 16) & 2) !== 0;
  } catch {
    return false;
  }
}
