import { hostname } from "node:os";
import { isLoopbackAddress } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

/** Lines that tell somebody who is logged in here over ssh how to open our page on their own machine; none for anybody else. */
export function sshTunnel(port: number | string, variables: NodeJS.ProcessEnv): string[] {
  const { SSH_CONNECTION = "", USER } = variables;
  const [, , address, sshPort = "22"] = SSH_CONNECTION.split(" ");
  if (address === undefined) return [];
  // Their machine has reached this address, and may not know this host's name. Loopback means that a relay on this host let them in.
  const host = isLoopbackAddress(address) ? hostname() : address;
  const login = `${sshPort === "22" ? "" : `-p ${sshPort} `}${shellWord(USER === undefined ? host : `${USER}@${host}`)}`;
  return [
    `for remote access, run on your workstation: ssh -L ${port}:127.0.0.1:${port} ${login}`,
    "with a different login or a jump host, add this -L option to your usual ssh command",
  ];
}
