// core: pure
import { shellWord } from "@ringrift/protocol/internal";

/**
 * The command that runs `ringrift` here. In a checkout, which npm's variables identify, nothing is installed, so it
 * is the shell-quoted path of `bin/ringrift`.
 */
export function commandName(variables: Readonly<Record<string, string | undefined>>): string {
  const { npm_package_name, npm_package_json } = variables;
  if (npm_package_name !== "ringrift" || npm_package_json === undefined) return "ringrift";
  return shellWord(npm_package_json.replace(/package\.json$/, "bin/ringrift"));
}

/** At the start of a line, a quotation or a table cell, or after a colon, prompt or pipe. `sudo` may precede it. */
const commandPosition = String.raw`(?:^ *|[\x60"'(]|[:$|&;] +| {2})(?:sudo (?:-u \S+ )?)?`;
const command = new RegExp(
  `(?<=${commandPosition})ringrift(?:-(node-agent|health-server)\\b|(?= [a-z[-]))`,
  "gm",
);

/** Replaces `ringrift` where it is the command, and not where it is an argument, such as a namespace or a user. Not for scripts. */
export function withCommandName(text: string, name: string): string {
  if (name === "ringrift") return text;
  return text.replace(command, (_, service?: string) =>
    service === undefined ? name : `${name} ${service === "node-agent" ? "agent" : "server"}`,
  );
}
