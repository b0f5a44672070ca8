// core: pure
import { shellWord } from "../untrusted/shell-word.ts";

/**
 * What people type for `ringrift` where these programs run. In a checkout nothing is installed, and npm's variables name its folder: there it is
 * the full path of `bin/ringrift`, as a shell takes it.
 */
export function commandName(variables: Readonly<Record<string, string | undefined>>): string {
  const { npm_package_name, npm_package_json } = variables;
  if (npm_package_name !== "ringrift" || npm_package_json === undefined) return "ringrift";
  return shellWord(npm_package_json.replace(/package\.json$/, "bin/ringrift"));
}

/** A text for people with its commands under the name that starts them. Not for scripts. */
export function withCommandName(text: string, name: string): string {
  if (name === "ringrift") return text;
  return text.replace(
    /(?<![\w/])ringrift(?:-(node-agent|health-server)\b|(?= (?!ringrift )[a-z[-]))/g,
    (_, program?: string) =>
      program === undefined ? name : `${name} ${program === "node-agent" ? "agent" : "server"}`,
  );
}
