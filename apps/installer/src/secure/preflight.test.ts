import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCertificateAuthority, issueServerCertificate } from "@ringrift/mesh/internal/certificates";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type InstallPaths, pathsIn } from "../host/install-paths.ts";
import { makePlan, type Plan, type PlanOptions } from "../plan/plan.ts";
import { withScheme } from "../plan/server-list.ts";
import { caBundle } from "./certificates.ts";
import { preflightSecureMode } from "./preflight.ts";

const ca = await createCertificateAuthority("a", Date.now());
const other = await createCertificateAuthority("b", Date.now());
const valid = await issueServerCertificate(ca, ["127.0.0.1"], Date.now());
const misnamed = await issueServerCertificate(ca, ["localhost"], Date.now());
const expired = await issueServerCertificate(ca, ["127.0.0.1"], Date.now() - 40 * 86_400_000);

let paths: InstallPaths;
let installed: Plan;
beforeEach(async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-secure-"));
  paths = pathsIn(directory, directory, directory);
  installed = await up({ address: "127.0.0.1", set: ["healthServerPort=9"] });
});
afterEach(() => rmSync(paths.data, { recursive: true }));

/** Plans, validates and writes the files of a stopped server. */
async function up(options: PlanOptions): Promise<Plan & { readonly warning: string }> {
  const plan = await makePlan(options, paths, new Map([["health-server", {}]]));
  const { warning } = await preflightSecureMode(plan, options, paths);
  for (const [path, text] of plan.secrets) writeFileSync(path, text, { mode: 0o600 });
  if (plan.ca !== undefined) writeFileSync(paths.ca, plan.ca);
  writeFileSync(paths.settings, plan.settings);
  return { ...plan, warning: warning.join("\n") };
}

function files(contents: Readonly<Record<string, string>>): PlanOptions {
  for (const [option, text] of Object.entries(contents)) writeFileSync(join(paths.data, option), text);
  return Object.fromEntries(Object.keys(contents).map((option) => [option, join(paths.data, option)]));
}

it("does not claim that a stopped server has no nodes", async () => {
  expect((await up({ secure: true })).warning).toContain("The node list is unavailable");
});

it("restores the configuration when disabled, and reuses the CA", async () => {
  await up({ secure: true });
  expect((await up({ noSecure: true })).settings).toBe(installed.settings);
  expect(await up({ secure: true })).toMatchObject({ ca: undefined, server: { tlsCaKeyFile: paths.caKey } });
});

it("never regenerates a lost CA key, and warns before replacing the CA", async () => {
  await up({ secure: true });
  rmSync(paths.caKey);
  await expect(up({ secure: true })).rejects.toThrow("tlsCaKeyFile");
  expect((await up(files({ tlsCaFile: ca.cert, tlsCaKeyFile: ca.key }))).warning).toContain(
    "Replacing the CA",
  );
});

it("stays enabled when the server moves", async () => {
  await up({ secure: true });
  expect((await up({ address: "127.0.0.2" })).settings).toContain("wss://127.0.0.2:9/mesh");
});

it("never publishes a private key from the CA file", async () => {
  const plan = await up(
    files({ tlsCaFile: ca.key + ca.cert, tlsCertFile: valid.cert, tlsKeyFile: valid.key }),
  );
  expect(plan.ca).toBe(ca.cert);
});

it.each<[string, Record<string, string>]>([
  ["do not include 127.0.0.1", { tlsCaFile: ca.cert, tlsCertFile: misnamed.cert, tlsKeyFile: misnamed.key }],
  ["has expired", { tlsCaFile: ca.cert, tlsCertFile: expired.cert, tlsKeyFile: expired.key }],
  ["untrusted CA", { tlsCaFile: other.cert, tlsCertFile: valid.cert, tlsKeyFile: valid.key }],
  ["does not match the certificate", { tlsCaFile: ca.cert, tlsCertFile: valid.cert, tlsKeyFile: ca.key }],
  ["does not match any CA", { tlsCaFile: ca.cert, tlsCaKeyFile: other.key }],
  ["expected a PEM private key", { tlsCaFile: ca.cert, tlsCaKeyFile: "" }],
  ["expected PEM certificates", { tlsCaFile: ca.key }],
  ["neither the key", { tlsCaFile: ca.cert }],
  ["must be used together", { tlsCaFile: ca.cert, tlsCertFile: valid.cert }],
  ["CA certificate is missing", { tlsCertFile: valid.cert, tlsKeyFile: valid.key }],
])("rejects the files: %s", async (message, contents) => {
  await expect(up(files(contents))).rejects.toThrow(message);
});

it("lets no shell syntax from a CA file into install.sh, at any position", () => {
  for (let at = 0; at <= ca.cert.length; at += 1) {
    let bundle = "";
    try {
      bundle = caBundle(`${ca.cert.slice(0, at)}'$${ca.cert.slice(at)}`, "ca.pem");
    } catch (error) {
      expect(error).toMatchObject({ code: "BAD_TLS" });
    }
    expect(["", ca.cert]).toContain(bundle);
  }
});

it("keeps the port when the scheme changes", () => {
  expect(withScheme("ws=ws://[fd00::1]/mesh", "wss")).toBe("ws=wss://[fd00::1]:80/mesh");
  expect(withScheme("wss://a/mesh", "ws")).toBe("ws://a:443/mesh");
});
