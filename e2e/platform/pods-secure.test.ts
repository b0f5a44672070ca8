import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Images, image, useImage } from "../harness/pods/images.ts";
import { PodCluster } from "../harness/pods/pod-cluster.ts";
import { commandsOf } from "../harness/releases/release.ts";
import { releasedPackage } from "../harness/releases/released.ts";

const manual = (heading: string, block = 0): string =>
  commandsOf("kubernetes*", heading)[block]?.trim() ?? "false";
const [install = "", alias = ""] = manual("Install", 1).split("\n");
const [createSecrets = "", useSecrets = ""] = manual("Secure mode", 1).split(/^(?=helm)/m);
const upgrade = manual("Upgrade").replace("reset-then-", "");
const kubectl = "kubectl --namespace ringrift";
const inAgent = `${kubectl} exec daemonset/ringrift-agent --`;
const timeout = 900_000;

const folder = mkdtempSync(join(tmpdir(), "ringrift-pods-secure-"));
let cluster: PodCluster;

const run = (commands: string): Promise<string> => cluster.run(`${alias}\n${commands}`);
const soon = (commands: string) => expect.poll(() => run(commands), { interval: 1000 });
const secret = (name: string, key: string): string =>
  `${kubectl} get secret ${name} --output go-template='{{index .data "${key}" | base64decode}}'`;
const status = (request: string, token = ""): Promise<string> =>
  run(
    `curl --silent --output /dev/null --write-out '%{http_code}' ${token && `--oauth2-bearer ${token}`} ${request} || true`,
  );

beforeAll(async () => {
  execFileSync("mount", ["-t", "tmpfs", "none", folder]);
  const images = new Images(join(folder, "images"));
  await images.build();
  cluster = new PodCluster(join(folder, "cluster"), await images.save(image));
  await cluster.ready();
  await run(`tar -C ${folder} -xzf ${releasedPackage}`);
}, timeout);

afterAll(async () => {
  await cluster?.stop();
  execFileSync("umount", ["--recursive", "--lazy", folder]);
  rmSync(folder, { recursive: true });
});

async function expectCluster(): Promise<void> {
  await run(
    `${kubectl} rollout status statefulset/ringrift-server; ${kubectl} rollout status daemonset/ringrift-agent`,
  );
  await soon("ringrift nodes | grep -c alive").toBe("5");
  await soon(`${inAgent} ringrift silences`).toContain("new fans");
  for (const cli of ["ringrift", `${inAgent} ringrift`])
    await soon(`${cli} status --all || true`).toContain("quorum 3 of 3");
  await soon(`${inAgent} ringrift doctor | grep -c "^wss:.* ok "`).toBe("3");
}

describe("the chart in secure mode", { timeout }, () => {
  it("keeps the credentials of an installation from the released chart", async () => {
    await run(
      `${install.replace("deploy/", `${folder}/package/deploy/`)} ${useImage} --set settings.RINGRIFT_TOKEN_TO_READ=true`,
    );
    await soon("ringrift silence gpu-1 --for 2h --reason 'new fans'").toContain("Silenced");
    const preview = await run(`${upgrade} --dry-run=server`);
    expect(preview).toContain("agents hold the cluster key");
    for (const key of ["mesh.keys", "api-token", "viewer-token"])
      expect(preview).toContain(`${key}: ${await run(`${secret("ringrift", key)} | base64 --wrap=0`)}`);
  });

  it("rejects a switch that would lose the state or keep an exposed key", async () => {
    await run(`${createSecrets}\n${kubectl} create secret generic copy --from-literal=api-token=new \
      --from-literal=mesh.keys="$(${secret("ringrift", "mesh.keys")}; echo "$agent_key")"`);
    for (const [value, error] of [
      ["servers.storage=", "requires persistent volumes"],
      ["servers.count=5", "separate upgrades"],
      ["existingSecret=copy", "Every node had access"],
      ["agent.existingSecret=ringrift", "only shared agent keys"],
      ["serviceMonitor.scrapeAgents=true", "with the key viewer-token"],
    ])
      await expect(run(`${useSecrets} --set ${value}`)).rejects.toThrow(error);
  });

  it("switches with its state, replaces the credentials and encrypts scrapes", async () => {
    const oldToken = await run(secret("ringrift", "api-token"));
    const oldKey = await run(`${secret("ringrift", "mesh.keys")} | cut -d: -f2`);
    expect(await run(`${upgrade} --set secure=true,serviceMonitor.scrapeAgents=true`)).toContain(
      "stay disconnected",
    );
    await expectCluster();
    expect(await run(secret("ringrift-server", "mesh.keys"))).not.toContain(oldKey);
    await expect(run(`${inAgent} ringrift silence gpu-2 --for 1h`)).rejects.toThrow(/operator|token/);

    const viewer = await run(secret("ringrift-server", "viewer-token"));
    const pod = await run(`${kubectl} get pod ringrift-server-0 --output 'jsonpath={.status.podIP}'`);
    for (const [name, address, ca] of [
      ["ringrift.ringrift.svc", `${pod}:8790`, secret("ringrift-ca", "ca.crt")],
      ["ringrift-agent", "10.85.2.1:8791", secret("ringrift-agent", "tls.crt")],
    ]) {
      await run(`${ca} > ${folder}/trusted.pem`);
      const scrape = `--cacert ${folder}/trusted.pem --connect-to ::${address} --header Host:${address} https://${name}/metrics`;
      expect(await Promise.all([viewer, oldToken, ""].map((token) => status(scrape, token)))).toEqual([
        "200",
        "403",
        "401",
      ]);
      expect(await status(`http://${address}/livez`)).toBe("000");
    }
    expect(await status("http://127.0.0.1:8791/v1/pipeline/gate")).toMatch(/200|503/);
  });

  it("preserves the generated credentials in an upgrade", async () => {
    const data = `${kubectl} get secret ringrift-{server,agent,ca} --output 'jsonpath={..data}' | sha256sum`;
    const before = await run(data);
    const policy = "networkPolicy.enabled=true,networkPolicy.nodeCidrs={10.84.0.0/15}";
    expect(await run(`${manual("Secure mode")} --set '${policy}'`)).not.toContain("WARNING");
    expect(await run(data)).toBe(before);
  });

  it("uses supplied Secrets and a supplied certificate", async () => {
    await run(`cd ${folder}; new='openssl req -x509 -newkey rsa:2048 -nodes'
      $new -subj /CN=ca -keyout ca.key -out ca.crt
      $new -subj /CN=server -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key \
        -addext 'subjectAltName=DNS:ringrift.ringrift.svc,DNS:*.ringrift-servers.ringrift.svc'
      ${kubectl} create secret generic issued --from-file=ca.crt,tls.crt,tls.key`);
    await run(`${useSecrets} --set tls.existingSecret=issued,serviceMonitor.scrapeAgents=false`);
    await expectCluster();
  });
});
