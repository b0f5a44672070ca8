import { hostname } from "node:os";
import { isLoopbackAddress, shellWord } from "@ringrift/protocol/internal";

/** Instructions for opening the dashboard through an SSH tunnel. Empty outside an SSH session. */
export function sshTunnel(port: number | string, variables: NodeJS.ProcessEnv): string[] {
  const { SSH_CONNECTION = "", USER } = variables;
  const [, , address, sshPort = "22"] = SSH_CONNECTION.split(" ");
  if (address === undefined) return [];
  // The client has reached this address, but may not resolve the hostname. Loopback means that it connected through a
  // relay.
  const host = isLoopbackAddress(address) ? hostname() : address;
  const login = `${sshPort === "22" ? "" : `-p ${sshPort} `}${shellWord(USER === undefined ? host : `${USER}@${host}`)}`;
  return [
    `for remote access, run on your workstation: ssh -L ${port}:127.0.0.1:${port} ${login}`,
    "with a different login or a jump host, add this -L option to your usual ssh command",
  ];
}
