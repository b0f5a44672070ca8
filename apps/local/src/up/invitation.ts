import { hash } from "node:crypto";
import { processors, valueIn } from "./archive.ts";

/** What other hosts need to join. */
export interface Invitation {
  readonly address: string;
  readonly token: string;
  /** In seconds since 1970. */
  readonly endsAt: number;
  /** For a host that has RingRift. */
  readonly command: string;
  /** For a host that has nothing; null where this server hands out no archive. */
  readonly installCommand: string | null;
}

/** The commands have no single quote, so that people can put them between two for ssh. */
export function invite(
  server: URL,
  { token, endsAtMs }: { readonly token: string; readonly endsAtMs: number },
  script: string | null,
): Invitation {
  const address =
    server.port === "8790"
      ? server.hostname.replace(/^\[|\]$/g, "")
      : `${server.hostname}:${server.port || "80"}`;
  const quoted = (word: string): string => (word.includes("[") ? `"${word}"` : word);
  const options = `--join ${quoted(address)} --token ${token}`;
  const fetch = `curl -fsS --noproxy "*" --retry 9 -o $f ${quoted(`${server.origin}/downloads/install.sh`)}`;
  return {
    address,
    token,
    endsAt: endsAtMs / 1000,
    command: `sudo ringrift up ${options}`,
    installCommand:
      script === null
        ? null
        : `f=$(mktemp) && ${fetch} && echo "${hash("sha256", script)} $f" | sha256sum -c --quiet && sudo sh $f ${options}`,
  };
}

export function invitationLines(
  { command, installCommand }: Invitation,
  script: string | null,
  up: string,
): readonly string[] {
  const missing = processors.filter((each) => valueIn(script ?? "", `sum_${each}`) === "");
  const lacks = `This server has no archive for ${missing.join(" or ")}. To add one, run: ${up} --archive FILE`;
  return [
    ...(installCommand === null
      ? ["To add a host, install RingRift on it and run this command within 1 hour:"]
      : [
          "To add a host, run this command on it within 1 hour (no Node.js or internet access required):",
          "",
          `  ${installCommand}`,
          "",
          "If RingRift is already installed:",
        ]),
    "",
    `  ${command}`,
    "",
    `In a container or without root, omit sudo and add --foreground. To issue a new join token, run on this server: ${up}`,
    ...(missing.length === 0 ? [] : [lacks]),
  ];
}
