import { loadConfig } from "@ringrift/config";
import { thisMachine } from "@ringrift/config/internal";
import { expect, it } from "vitest";
import { hostSetup } from "./host-setup.ts";

const open = "servers: ws://10.0.0.1:8790/mesh\nhealthServerHost: 0.0.0.0\nmeshKeyFile: /key\n";
const tls = "servers: wss://10.0.0.1:8790/mesh\nmeshTlsCaFile: /a\nmeshTlsCertFile: /b\nmeshTlsKeyFile: /c\n";

it.each([
  ["/etc/ringrift/ringrift.yaml", open, "sudo ringrift up"],
  [
    "/etc/ringrift/ringrift.yaml",
    "servers: ws://127.0.0.1:8790/mesh",
    expect.stringMatching(/^sudo ringrift up --address \S/),
  ],
  ["/home/a/.config/ringrift/ringrift.yaml", open, "ringrift up --foreground"],
  ["/srv/ringrift.yaml", open, undefined],
  ["/etc/ringrift/ringrift.yaml", tls, undefined],
])("suggests `up` for a new node only if it would work: %s with %j", (config, text, command) => {
  const machine = { ...thisMachine(), readFile: () => text, fileMode: () => 0o600 };
  expect(
    hostSetup(loadConfig("health-server", { flags: { config }, env: {}, machine }), [], {}).inviteCommand,
  ).toEqual(command);
});

it.each([
  ["/srv/ringrift.yaml", open, "10.96.0.1", true],
  ["/srv/ringrift.yaml", open, "", false],
  ["/srv/ringrift.yaml", open, undefined, false],
  ["/srv/ringrift.yaml", "servers: ws://127.0.0.1:8790/mesh", "10.96.0.1", false],
  ["/home/a/.config/ringrift/ringrift.yaml", open, "10.96.0.1", false],
])(
  "expects agents from Kubernetes only in a pod that nobody uses as a host: %s, %j, %j",
  (config, text, api, is) => {
    const machine = { ...thisMachine(), readFile: () => text, fileMode: () => 0o600 };
    const settings = loadConfig("health-server", { flags: { config }, env: {}, machine });
    expect(hostSetup(settings, [], { KUBERNETES_SERVICE_HOST: api }).isInPod ?? false).toBe(is);
  },
);
