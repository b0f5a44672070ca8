import { hash } from "node:crypto";
import { processors, valueIn } from "../distribution/archive.ts";
import { caHashOf } from "../secure/ca-pin.ts";

/** What other hosts need to join. */
export interface Invitation {
  readonly address: string;
  readonly token: string;
  /** The value of `--ca-hash`; null without TLS. */
  readonly caHash: string | null;
  /** The token's expiry, as a Unix timestamp. */
  readonly endsAt: number;
  /** For a host that has RingRift. */
  readonly command: string;
  /** For a host without RingRift; null if this server publishes no archive. */
  readonly installCommand: string | null;
}

/** The commands contain no single quotes, so that they can be single-quoted for ssh. */
export function invite(
  server: URL,
  { token, endsAtMs }: { readonly token: string; readonly endsAtMs: number },
  script: string | null,
  ca: string | null = null,
): Invitation {
  const caHash = ca === null ? null : caHashOf(ca);
  const plainAddress =
    server.port === "8790"
      ? server.hostname.replace(/^\[|\]$/g, "")
      : `${server.hostname}:${server.port || "80"}`;
  const address = server.protocol === "http:" ? plainAddress : server.origin;
  const quoted = (word: string): string => (word.includes("[") ? `"${word}"` : word);
  // The token is last, so that a truncated command cannot join without the pin.
  const options = `--join ${quoted(address)}${caHash === null ? "" : ` --ca-hash ${caHash}`} --token ${token}`;
  // The host has no CA yet. The checksum authenticates the script, which contains the CA.
  const fetch = `curl -fsS${ca === null ? "" : "k"} --noproxy "*" --retry 9 -o $f ${quoted(`${server.origin}/downloads/install.sh`)}`;
  return {
    address,
    token,
    caHash,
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
