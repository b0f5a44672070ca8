import { expect, it } from "vitest";
import { helm, render } from "../harness/pods/chart.ts";

it.each([
  "--set=existingSecret=keys",
  "--set=servers.nodeConditions=true",
  "--is-upgrade",
  "--api-versions=apps/v1/DaemonSet",
])("helm template %s renders no uninstall hook", (option) => {
  expect(render(option)).not.toMatch(/helm\.sh\/hook|rm -rf/);
});

it.each(["image.tag", "settings.RINGRIFT_CLUSTER_ID", "agent.nodeSelector.rack"])(
  "warns about an unquoted number for %s",
  (key) => {
    const install = (option: string): string => helm("install", "--dry-run=client", option);
    expect(install(`--set-json=${key}=1.10`)).toContain(
      `\nWARNING: ${key} is text, but Helm parsed it as the number 1.1.`,
    );
    expect(install(`--set-string=${key}=1.10`)).not.toContain("WARNING");
    expect(render(`--set-string=${key}=1.10`)).toContain('1.10"');
    expect(render(`--set-json=${key}=123`)).toContain('123"');
  },
);

it("mounts the viewer token for every spelling of true", () => {
  const mentions = (value: string): number =>
    render(
      `--set-string=settings.RINGRIFT_TOKEN_TO_READ=${value}`,
      "--set=serviceMonitor.enabled=true",
    ).split("viewer-token").length;
  expect(mentions("true")).toBeGreaterThan(mentions("no"));
  for (const value of ["True", "yes", "ON"]) expect(mentions(value)).toBe(mentions("true"));
});

it("scrapes the agents instead of one server, and opens their port only for that", () => {
  const jobs = (manifest: string): unknown => manifest.match(/(?<=replacement: )[\w-]+/g);
  const proxied = render("--set=serviceMonitor.enabled=true");
  expect(jobs(proxied)).toEqual(["ringrift-servers", "ringrift-nodes"]);
  expect(proxied).not.toContain("RINGRIFT_AGENT_HOST");
  const direct = render(
    "--set=serviceMonitor.enabled=true,serviceMonitor.scrapeAgents=true,settings.RINGRIFT_AGENT_PORT=9000",
  );
  expect(jobs(direct)).toEqual(["ringrift-servers", "ringrift-agents"]);
  expect(direct).toContain('{ name: RINGRIFT_AGENT_HOST, value: "::" }');
  expect(direct).toContain("ports: [{ name: agent, port: 9000 }]");
  expect(direct).toMatch(/- port: agent\n(?:.*\n){3}.*instance.*pod_node_name/);
});

it("gives every pod a priority class that never preempts", () => {
  const manifest = render();
  expect(manifest).toMatch(
    /kind: PriorityClass\n.*\n +name: default-ringrift\n(?:.*\n){2}preemptionPolicy: Never/,
  );
  expect(manifest.match(/priorityClassName: default-ringrift$/gm)?.length).toBe(
    manifest.match(/ containers:/g)?.length,
  );
});

it("binds servers to both address families, and runs agents as managed", () => {
  const manifest = render();
  expect(manifest).toContain('{ name: RINGRIFT_HEALTH_SERVER_HOST, value: "::" }');
  // Agents recognize the chart by this path: an older image would reject a new variable.
  expect(manifest).toContain('{ name: RINGRIFT_MESH_KEY_FILE, value: "/run/secrets/ringrift/mesh.keys" }');
});

it.each([
  ["keepData=false", ["nodes get,list,watch", "pods list,watch"]],
  ["servers.readNodes=null,servers.readPods=null", ["nodes get,list,watch", "pods list,watch"]],
  ["servers.readPods=false", ["nodes get,list,watch"]],
  ["servers.readNodes=false", []],
  ["servers.readNodes=false,servers.drain=true", ["nodes get,list,watch,patch", "pods list,watch"]],
  [
    "servers.readNodes=false,servers.nodeConditions=true",
    ["nodes get,list,watch", "nodes/status patch", "events create"],
  ],
])("grants servers only the permissions for %s", (values, rules) => {
  const manifest = render(`--set=${values}`);
  const granted = [...manifest.replaceAll('"', "").matchAll(/resources: \[(.*)\], verbs: \[(.*)\]/g)];
  const ofAgents = "pods get";
  expect(granted.map(([, resource, verbs]) => `${resource} ${verbs}`)).toEqual([ofAgents, ...rules]);
  expect(manifest).toContain(`automountServiceAccountToken: ${rules.length > 0}`);
  expect(manifest).toContain(`SERVICE_ACCOUNT_CAN_CORDON, value: "${values.includes("drain")}"`);
});

it.each(["servers", "agent"])("passes any setting to the %s", (component) => {
  const manifest = render(
    `--show-only=templates/${component}.yaml`,
    "--set=settings.RINGRIFT_A=false,settings.RINGRIFT_B=0",
    `--set=${component}.extraEnv[0].name=RINGRIFT_C,${component}.extraEnv[0].value=2h`,
  );
  expect(manifest).toMatch(/RINGRIFT_A, value: "false".*RINGRIFT_B, value: "0".*RINGRIFT_C\s+value: 2h/s);
});

it.each([
  ["settings.RINGRIFT_KUBERNETES_CONDITIONS=false", "Use servers.nodeConditions"],
  ["servers.nodeConditions=no", "expected true or false"],
])("rejects %s, which would skip the removal of node conditions", (value, error) => {
  expect(() => render(`--set=${value}`)).toThrow(error);
});

const etcdSecrets = "--set=etcd.caSecret=ca,etcd.clientCertSecret=client,etcd.authSecret=auth";

it.each(["{https://a:2379,https://[fd00::1]:2379}", "https://a:2379\\, https://[fd00::1]:2379"])(
  "gives etcd.endpoints=%s and the Secrets only to servers",
  (endpoints) => {
    const manifestOf = (name: string): string =>
      render(`--show-only=templates/${name}.yaml`, `--set=etcd.endpoints=${endpoints}`, etcdSecrets);
    expect(manifestOf("servers")).toContain('ETCD_ENDPOINTS, value: "https://a:2379,https://[fd00::1]:2379"');
    expect(manifestOf("servers").match(/(?<=- secret: \{ name: ")\w+/g)).toEqual(["ca", "client", "auth"]);
    expect(manifestOf("agent")).not.toMatch(/etcd/i);
  },
);

it("mounts no Secret for an etcd without TLS", () => {
  expect(render("--set=etcd.endpoints=http://a:2379")).not.toContain("ringrift-etcd");
});

it.each(["etcd.endpoints=", "etcd.endpoints={}", "etcd.endpoints=null", "etcd=null"])(
  "uses the built-in election with %s",
  (value) => {
    expect(render(etcdSecrets, `--set=${value}`)).not.toMatch(/etcd/i);
  },
);

it.each([
  ["etcd=https://a", "expected a map"],
  ["etcd.endpoint=https://a", "Unknown chart value etcd.endpoint."],
  ["etcd.endpoints=a:2379", "expected a URL"],
  ["etcd.endpoints=https://a:99999", "expected a URL"],
  ["etcd.endpoints=https://a/v3", "expected a URL"],
  ["etcd.endpoints={https://a,https://a}", "without duplicates"],
  ["etcd.endpoints=https://user:secret@a", "Use etcd.authSecret"],
  ["etcd.endpoints=http://a,etcd.authSecret=auth", "require https://"],
  ["etcd.endpoints=https://a,etcd.caSecret.name=ca", "expected the name of a Secret"],
  ["etcd.endpoints=https://a,settings.RINGRIFT_ELECTOR=mesh", "conflicts with etcd.endpoints"],
])("rejects %s", (value, error) => {
  expect(() => render(`--set=${value}`)).toThrow(error);
});

it("warns about 2 servers only with the built-in election", () => {
  const notes = (values: string): string => helm("install", "--dry-run=client", `--set=${values}`);
  expect(notes("servers.count=2")).toContain("2 servers tolerate no failure");
  expect(notes("servers.count=2,servers.listed=1,etcd.endpoints=http://a")).not.toContain("WARNING");
});

it("adds the maintenance sidecar and its setting only on request, because older images reject both", () => {
  const enabled = "--set=maintenance.enabled=true,servers.drain=true";
  for (const value of ["maintenance=null", "maintenance.config=tests: []"])
    expect(render(`--set=${value}`)).not.toMatch(/maintenance/i);
  expect(render(enabled)).toContain("args: [maintenance-worker,");
  expect(render(enabled)).not.toContain("MAINTENANCE_FILE");
  expect(render(enabled, "--set=maintenance.config=tests: []")).toContain('maintenance.yaml: "tests: []"');
});

it.each([
  ["maintenance=true", "expected a map"],
  ["maintenance.enable=true", "Unknown chart value maintenance.enable."],
  ["maintenance.enabled=no", "expected true or false"],
  ["maintenance.enabled=true", "requires servers.drain=true"],
  ["maintenance.config.dcgm.level=3", "expected text"],
])("rejects %s", (value, problem) => {
  expect(() => render(`--set=${value}`)).toThrow(problem);
});
