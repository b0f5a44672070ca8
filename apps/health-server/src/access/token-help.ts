// core: pure
import { type NextStep, shellWord } from "@ringrift/protocol/internal";

interface TokenFacts {
  /** Null if anonymous callers must not learn its name. */
  readonly server: string | null;
  /** Null where the server has no token. */
  readonly tokenFile: string | null;
  readonly dataDir: string;
  /** The user that runs the server. */
  readonly userId: number;
}

/** What the page says before anybody types: where the API token is, or how to make one. */
export function tokenHelp({ server, tokenFile, dataDir, userId }: TokenFacts): NextStep {
  if (tokenFile !== null)
    return {
      title: "Sign in with the API token",
      text: `Enter your own token, or ask an administrator to create one with \`ringrift token create\`. Administrators can read the API token on ${server === null ? "a server" : `server ${server}`} with:`,
      commands: [{ label: "", command: `sudo cat ${shellWord(tokenFile)}` }],
    };
  const file = shellWord(`${dataDir}/api.token`);
  return {
    title: "Configure an API token",
    text: `Server ${server} has no API token, so it accepts changes only from root and its service user on the same host. Generate a token there as one of these users. Then restart the server with this environment variable, or with \`apiTokenFile\` in its configuration file. All servers need the same token.`,
    commands: [
      {
        label: "Generate the token",
        command: `od -An -N32 -tx1 /dev/urandom | tr -d ' \\n' | install -m 600 -o ${userId} /dev/stdin ${file}`,
      },
      { label: "Set the variable", command: `export RINGRIFT_API_TOKEN_FILE=${file}` },
    ],
  };
}
