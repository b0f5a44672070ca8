import { hostname } from "node:os";
import { expect, it } from "vitest";
import { sshTunnel } from "./ssh-tunnel.ts";

it.each([
  ["the address that the client has reached", "10.0.0.9 50000 10.0.0.5 22", "ada@10.0.0.5"],
  ["an unusual port", "10.0.0.9 50000 10.0.0.5 2222", "-p 2222 ada@10.0.0.5"],
  ["an IPv6 address", "2001:db8::9 50000 2001:db8::5 22", "ada@2001:db8::5"],
  ["the hostname behind a relay", "127.0.0.1 50000 127.0.0.1 22", `ada@${hostname()}`],
])("suggests a tunnel in an SSH session, with %s", (_, SSH_CONNECTION, login) => {
  const [line] = sshTunnel(8790, { SSH_CONNECTION, USER: "ada" });
  expect(line?.split(": ")[1]).toBe(`ssh -L 8790:127.0.0.1:8790 ${login}`);
});

it.each([undefined, ""])("suggests no tunnel in a local session", (SSH_CONNECTION) => {
  expect(sshTunnel(8790, { SSH_CONNECTION, USER: "ada" })).toEqual([]);
});
