import type { MeshStatus } from "@ringrift/mesh";
import { expect, it } from "vitest";
import { HostReachability } from "./host-reachability.ts";

const node = (id: string, host: string | null, link: "down" | "alive" = "down") => ({
  id,
  role: "agent" as const,
  link,
  endpoint: host === null ? null : { host, port: 8791 },
});

it("distinguishes hosts of down agents that refuse connections, are unreachable, or time out", async () => {
  const results: Readonly<Record<string, boolean | null>> = {
    "10.0.0.1": true,
    "10.0.0.2": false,
    "10.0.0.3": null,
  };
  const probed: string[] = [];
  const hosts = new HostReachability(async ({ host }) => {
    probed.push(host);
    return results[host] ?? null;
  });
  const nodes = [
    node("refuses", "10.0.0.1"),
    node("gone", "10.0.0.2"),
    node("silent", "10.0.0.3"),
    node("loopback", "127.0.0.1"),
    node("link-local", "169.254.0.9"),
    node("unknown", null),
    node("well", "10.0.0.1", "alive"),
  ];
  const members = nodes.map(({ id, link }) => ({
    id,
    link,
    ...(id === "gone" ? { hostAnswers: true } : {}),
  }));
  const status = { members } as unknown as MeshStatus;
  expect(hosts.addTo(status)).toBe(status);
  await hosts.probe(nodes);
  expect(probed).toEqual(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  expect(hosts.addTo(status).members.map((member) => member.hostAnswers)).toEqual([
    true,
    false,
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
  await hosts.probe([node("refuses", "10.0.0.1", "alive")]);
  expect(hosts.addTo(status)).toBe(status);
});

it("keeps the previous result after one timeout, and calls the host unreachable after repeated ones", async () => {
  let response: boolean | null = true;
  const hosts = new HostReachability(async () => response);
  const probe = async () => {
    await hosts.probe([node("a", "10.0.0.1")]);
    return hosts.addTo({ members: [{ id: "a", link: "down" }] } as unknown as MeshStatus).members[0]
      ?.hostAnswers;
  };
  expect(await probe()).toBe(true);
  response = null;
  expect([await probe(), await probe(), await probe(), await probe()]).toEqual([true, true, true, false]);
});
