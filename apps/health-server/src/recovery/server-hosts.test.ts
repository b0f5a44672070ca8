import { expect, test } from "vitest";
import { hostsServer } from "./server-hosts.ts";

const servers = [{ id: "server-1", bootId: "a" }, { id: "server-2" }];
const urls = ["ws://10.0.0.1:8790/mesh", "wss://gpu-2.example.org:8790/mesh"];

test.each([
  [{ id: "gpu-1", bootId: "a" }, true],
  [{ id: "GPU-2", bootId: "b" }, true],
  [{ id: "10.0.0.1", bootId: "b" }, true],
  [{ id: "10.0.0.3", bootId: "b" }, false],
  [{ id: "gpu-20" }, false],
])("%j shares its host with a server: %s", (agent, expected) => {
  expect(hostsServer(agent, servers, urls)).toBe(expected);
});
