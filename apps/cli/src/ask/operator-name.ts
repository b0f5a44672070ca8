import { userInfo } from "node:os";
import { Option } from "commander";

/** For verbs that say who decided something. */
export function byOption(): Option {
  return new Option(
    "--by <name>",
    "Operator name to show; a named token or single sign-on overrides it",
  ).default(loginName().slice(0, 40), "your login name");
}

/** Who is at the keyboard: behind sudo, not root. Empty for a user without a name, as in some containers. */
export function loginName(): string {
  try {
    return process.env.SUDO_USER || userInfo().username;
  } catch {
    return "";
  }
}
