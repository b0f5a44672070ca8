import { expect, it } from "vitest";
import { loadConfig } from "./load-config.ts";
import { thisMachine } from "./machine.ts";
import { isManaged } from "./managed.ts";

const inCgroup = (text: string) => ({ ...thisMachine(), readFile: () => `${text}\n` });

it.each([
  ["0::/system.slice/ringrift-agent.service", {}, true],
  ["1:name=systemd:/system.slice/ringrift-agent.service\n0::/", {}, true],
  ["0::/system.slice/ringrift-agent-with-daemons.service/agent", {}, true],
  ["0::/system.slice/ringrift-agent.service", { RINGRIFT_MANAGED: "false" }, false],
  ["0::/user.slice/user-1000.slice/session-3.scope", {}, false],
  ["0::/", { KUBERNETES_SERVICE_HOST: "kubernetes.invalid" }, false],
  ["0::/", { RINGRIFT_MANAGED: "true" }, true],
])("in cgroup %j with %j, managed is %s", (cgroup, env, expected) => {
  expect(loadConfig("node-agent", { env, machine: inCgroup(cgroup) }).managed).toBe(expected);
});

it("a pod of our chart is managed", () => {
  const env = {
    KUBERNETES_SERVICE_HOST: "kubernetes.invalid",
    RINGRIFT_MESH_KEY_FILE: "/run/secrets/ringrift/mesh.keys",
  };
  expect(isManaged({ env, machine: inCgroup("0::/") })).toBe(true);
});
