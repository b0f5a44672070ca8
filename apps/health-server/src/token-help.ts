// core: pure
import { type NextStep, shellWord } from "@ringrift/protocol";

interface TokenFacts {
  readonly server: string;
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
      text: `Only people with this token can change things. It is in a file on the server ${server}. There, an administrator reads it with:`,
      commands: [{ label: "", command: `sudo cat ${shellWord(tokenFile)}` }],
    };
  const file = shellWord(`${dataDir}/api.token`);
  return {
    title: "Give the server an API token",
    text: `The server ${server} has no token, so it obeys only root and its own user, on its own host. As one of them, make a token there. Then start the server again with this variable, or with \`apiTokenFile\` in its settings file. Other servers and the agents need the same token.`,
    commands: [
      {
        label: "Make it",
        command: `od -An -N32 -tx1 /dev/urandom | tr -d ' \\n' | install -m 600 -o ${userId} /dev/stdin ${file}`,
      },
      { label: "Name it", command: `export RINGRIFT_API_TOKEN_FILE=${file}` },
    ],
  };
}
