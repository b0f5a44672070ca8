import { X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { helm, render } from "../harness/pods/chart.ts";

const template = (name: string, values: string): string =>
  render(`--show-only=templates/${name}.yaml`, `--set=${values}`);
const scraped = "serviceMonitor.enabled=true,serviceMonitor.scrapeAgents=true";
const supplied =
  "secure=true,existingSecret=a,agent.existingSecret=b,tls.existingSecret=c,tls.ca=BEGIN CERTIFICATE";

function secret(manifest: string, name: string): Readonly<Record<string, string>> {
  const document = manifest
    .split("\n---\n")
    .find((each) => each.includes(`Secret\nmetadata:\n  name: ${name}\n`));
  const entries = [...(document?.split("\ndata:")[1] ?? "").matchAll(/(\S+): (\S+)/g)];
  return Object.fromEntries(entries.map(([, key, value = ""]) => [key, atob(value)]));
}

it("gives agents only the shared agent key", () => {
  const manifest = render("--set=secure=true");
  const [clusterKey, agentKey] = secret(manifest, "ringrift-server")["mesh.keys"]?.split("\n") ?? [];
  expect(clusterKey).toMatch(/^\w+:/);
  expect(secret(manifest, "ringrift-agent")).toEqual({ "mesh.keys": agentKey });
  expect(template("agent", "secure=true").match(/secretName: .*|TOKEN_FILE/g)).toEqual([
    "secretName: ringrift-agent",
  ]);
  expect(template("rights", "secure=true")).not.toContain("secrets");
  expect(manifest).not.toMatch(/(ws|http):\/\//);
});

it("scrapes over TLS with the viewer token, and keeps the agents' certificate outside the CA", () => {
  const manifest = render(`--set=secure=true,${scraped}`);
  expect(manifest.match(/key: viewer-token \} \}\n +scheme: https\n +tlsConfig/g)).toHaveLength(2);
  const agent = secret(manifest, "ringrift-agent");
  expect(agent["viewer-token"]).toBe(secret(manifest, "ringrift-server")["viewer-token"]);
  const ca = new X509Certificate(secret(manifest, "ringrift-ca")["ca.crt"] ?? "");
  expect(new X509Certificate(agent["tls.crt"] ?? "").verify(ca.publicKey)).toBe(false);
});

it.each(["agent", "services"])("uses the viewer token in %s.yaml unless the Secret may lack one", (name) => {
  const values = `settings.RINGRIFT_TOKEN_TO_READ=true,${scraped}`;
  expect(template(name, values)).toContain("key: viewer-token");
  expect(template(name, values)).not.toContain("api-token");
  expect(template(name, `${values},existingSecret=a`)).toContain("api-token");
});

it("generates nothing when all Secrets are supplied", () => {
  expect(render(`--set=${supplied},${scraped}`)).not.toContain("kind: Secret");
  expect(template("agent", supplied).match(/secretName: .*/g)).toEqual(["secretName: b"]);
});

it("says what is open", () => {
  const notes = (values: string): string => helm("install", "--dry-run=client", `--set=${values}`);
  expect(notes("secure=null,tls=null,networkPolicy=null")).toContain(
    "unencrypted, reading requires no token",
  );
  expect(notes("secure=true,tls=null")).not.toContain("unencrypted");
});

it("admits nodes by address in the NetworkPolicy", () => {
  expect(render("--set=secure=true")).not.toContain("NetworkPolicy");
  const values =
    "networkPolicy.enabled=true,networkPolicy.nodeCidrs={fd00::/64},networkPolicy.from[0].podSelector.matchLabels.a=b";
  expect(template("network-policy", values)).toMatch(/cidr: "fd00::\/64" \}\n +- \{"podSelector"/);
});

it.each([
  ["secure=no", "expected true or false"],
  ["tls.secret=a", "Unknown chart value tls.secret"],
  ["tls.existingSecret=a", "require secure=true"],
  ["secure=true,tls.existingSecret=a", "Cannot read ca.crt"],
  ["secure=true,tls.ca=ca.pem", "expected PEM"],
  ["secure=true,existingSecret=a", "agents need their own Secret"],
  [`${supplied},agent.existingSecret=c`, "agents need their own Secret"],
  [`${supplied},tls.existingSecret=`, "would generate a new CA"],
  ["secure=true,settings.RINGRIFT_TOKEN_TO_READ=false", "conflicts with secure"],
  ["secure=true,settings.RINGRIFT_MESH_TLS_CA_FILE=", "conflicts with secure"],
  ["networkPolicy.enabled=true", "agents use the host network"],
])("rejects %s", (values, error) => {
  expect(() => render(`--set=${values}`)).toThrow(error);
});
