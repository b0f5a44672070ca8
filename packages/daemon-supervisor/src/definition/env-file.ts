// core: pure
// Files of `NAME=value` lines with comments and quotes. Nothing is expanded.

interface EnvFileProblem {
  readonly line: number;
  readonly reason: string;
}

/** Reads the text of an env file; later lines win. */
export function parseEnvFile(text: string) {
  const variables: Record<string, string> = {};
  const problems: EnvFileProblem[] = [];
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim().replace(/^export\s+/, "");
    if (line === "" || line.startsWith("#")) continue;
    const parts = /^([A-Za-z_][A-Za-z0-9_]*)\s*=\s*(.*)$/.exec(line);
    // The text itself may be a secret, so it is not repeated.
    if (parts === null) problems.push({ line: index + 1, reason: "is not in NAME=value format" });
    else if (raw.includes("\0")) problems.push({ line: index + 1, reason: "contains a NUL character" });
    else variables[parts[1] ?? ""] = unquoted(parts[2] ?? "");
  }
  return { variables, problems };
}

function unquoted(value: string): string {
  const quoted = /^(["'])(.*)\1$/.exec(value);
  return quoted?.[2] ?? value;
}
