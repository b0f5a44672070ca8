import { describe, expect, it } from "vitest";
import { leadsHere, type NameSources } from "./leads-here.ts";

const files: Readonly<Record<string, string>> = {
  "/etc/hosts": [
    "127.0.1.1\tGPU-1.rack.example.org gpu-1",
    "10.0.0.7 gpu-1-ib # was old.example.com",
    "10.0.0.8 gpu-2.example.com",
    "0.0.0.0 ads.example.com",
  ].join("\n"),
  "/etc/resolv.conf": "search lab.example.net .\n",
};
const host: NameSources = {
  hostName: () => "gpu-1",
  addresses: () => ["10.0.0.7"],
  read: async (path) => files[path] ?? "",
  // Who owns a name can make it lead anywhere.
  addressesOf: async (name) => [name.startsWith("gpu-2") ? "10.0.0.8" : "10.0.0.7"],
  namesOf: async (address) => (address === "10.0.0.7" ? ["ip-10-0-0-7.cloud.example."] : []),
};

it.each([
  "gpu-1.rack.example.org",
  "gpu-1-ib",
  "ip-10-0-0-7.cloud.example",
  "health",
  "health.lab.example.net",
  "health.rack.example.org",
  "gpu-1.local",
])("%s is a name of this host", async (name) => {
  expect(await leadsHere(name, "::ffff:10.0.0.7", host)).toBe(true);
});

it.each([
  "gpu-2",
  "gpu-2.lab.example.net",
  "gpu-2.example.com",
  "old.example.com",
  "ads.example.com",
  "gpu-1.stranger.org",
])("%s is none: it leads elsewhere, or a stranger may own it", async (name) => {
  expect(await leadsHere(name, "10.0.0.7", host)).toBe(false);
});

describe("in a pod", () => {
  const pod = (search: string): NameSources => ({
    hostName: () => "server-0",
    addresses: () => ["10.244.0.5"],
    read: async (path) => (path === "/etc/resolv.conf" ? `search ${search}\noptions ndots:5\n` : ""),
    addressesOf: async (name) => {
      if (/^(server-1\.)?ringrift\.(health|other)\.svc\.k8s\.test\.$/.test(name)) return ["10.96.0.9"];
      // Without a dot at the end, a search domain with a wildcard answers every name.
      return name.endsWith(".") ? [] : ["192.0.2.1"];
    },
    namesOf: async () => [],
  });
  const inHealth = pod("health.svc.k8s.test svc.k8s.test k8s.test lab.example.net");

  it.each([
    "ringrift",
    "ringrift.health",
    "ringrift.health.svc",
    "ringrift.health.svc.k8s.test",
    "server-1.ringrift.health.svc",
  ])("%s is a Service of its namespace", async (name) => {
    expect(await leadsHere(name, "10.244.0.5", inHealth)).toBe(true);
  });

  it.each(["stranger.health", "ringrift.other", "ringrift.health.example.com", "ringrift.myhealth"])(
    "%s is none",
    async (name) => {
      expect(await leadsHere(name, "10.244.0.5", inHealth)).toBe(false);
    },
  );

  it("takes no name of a Service by port-forward", async () => {
    expect(await leadsHere("ringrift.health", "127.0.0.1", inHealth)).toBe(false);
  });

  it("needs the search domains that Kubernetes gives", async () => {
    expect(await leadsHere("ringrift.health", "10.244.0.5", pod("health.svc.k8s.test"))).toBe(false);
  });
});
