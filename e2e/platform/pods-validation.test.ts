import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { maintenanceYaml, records, savedReport, writeGpuTestTools } from "../harness/hosts/gpu-test-tools.ts";
import { Images } from "../harness/pods/images.ts";
import { PodCluster } from "../harness/pods/pod-cluster.ts";
import { commandsOf, repository } from "../harness/releases/release.ts";

const manual = (heading: string, block = 0): string => commandsOf("kubernetes*", heading)[block] ?? "false";
const [install = "", alias = ""] = manual("Install", 1).split("\n");
const long = 900_000;
const folder = mkdtempSync(join(tmpdir(), "ringrift-pods-"));
let cluster: PodCluster;

const run = (commands: string): Promise<string> => cluster.run(`${alias}\ncd ${folder}\n${commands}`);
const onNode = (commands: string): Promise<string> => cluster.run(`cd ${records}\n${commands}`, "gpu-2");
const soon = <Value>(read: () => Promise<Value>) => expect.poll(read, { interval: 1000, timeout: 240_000 });
const validate = async (): Promise<string> =>
  (await run("ringrift validate gpu-2 || echo exit $?")).replace(/\s+/g, " ");
const detail = async (): Promise<NodeDetail> => JSON.parse(await run("ringrift node gpu-2 --json"));
const isCordoned = "kubectl get node gpu-2 --output 'jsonpath={.spec.unschedulable}'";
const agentPod =
  "--namespace ringrift $(kubectl --namespace ringrift get pods --field-selector spec.nodeName=gpu-2 --output name)";
const newBootId = "cat /proc/sys/kernel/random/uuid >/run/boot-id";
const startJob = `
  kubectl run job --image localhost/pause:1 --overrides '{"spec":{"nodeName":"gpu-2","terminationGracePeriodSeconds":1}}'
  kubectl wait --for condition=Ready --timeout 120s pod/job`;

async function agentIsReady(): Promise<void> {
  await soon(() => run(`kubectl wait --for condition=Ready ${agentPod}`)).toContain("condition met");
  await soon(detail).toMatchObject({ node: { link: "alive" } });
}

beforeAll(async () => {
  execFileSync("mount", ["-t", "tmpfs", "none", folder]);
  const images = new Images(join(folder, "images"));
  await images.build();
  await images.buildHasty();
  cluster = new PodCluster(join(folder, "cluster"), await images.save("localhost/ringrift:hasty"));
  await cluster.ready();
  // nvidia-smi runs in the pod, and finds its data at the same path through an extra volume.
  const tools = join(folder, "tools");
  writeGpuTestTools(tools, tools);
  await cluster.run(
    `mkdir ${records}; mount --bind ${tools}/bin /usr/local/sbin; touch /run/kernel.log`,
    "gpu-2",
  );
  // With the boot ID of the shared kernel, the node would count as the server's host.
  await onNode(`${newBootId}; mount --bind /run/boot-id /proc/sys/kernel/random/boot_id`);
  const values = {
    image: { tag: "hasty" },
    settings: { RINGRIFT_KMSG: "/host/run/kernel.log" },
    servers: {
      count: 1,
      drain: true,
      nodeSelector: { "kubernetes.io/hostname": "gpu-1" },
      rules: "faults: { gpu_lost: { recovery: repair } }",
    },
    agent: {
      nodeSelector: { "kubernetes.io/hostname": "gpu-2" },
      extraVolumes: [{ name: "tools", hostPath: { path: tools } }],
      extraVolumeMounts: [{ name: "tools", mountPath: tools }],
    },
  };
  writeFileSync(join(folder, "values.json"), JSON.stringify(values));
  writeFileSync(join(folder, "maintenance.yaml"), maintenanceYaml);
  await run(`ln -s ${repository}/deploy .; ${install} --values values.json`);
}, long);

afterAll(async () => {
  await cluster?.stop();
  execFileSync("umount", ["--recursive", "--lazy", folder]);
  rmSync(folder, { recursive: true });
});

describe("validation in the Helm chart", { timeout: long }, () => {
  it("names the value that enables it", async () => {
    await run("kubectl cordon gpu-2");
    await soon(validate).toContain("maintenance.enabled=true");
    await run(
      `kubectl uncordon gpu-2\n${manual("Validation and repair")}\nkubectl --namespace ringrift rollout status daemonset/ringrift-agent`,
    );
    await agentIsReady();
  });

  it("refuses a node that is not cordoned, or that still has a pod", async () => {
    expect(await validate()).toMatch(/not drained.*exit 3/);
    await run(`${startJob}\nkubectl cordon gpu-2`);
    const printed = await validate();
    await run("kubectl delete pod job; kubectl uncordon gpu-2");
    expect(printed).toMatch(/job.*exit 3/);
    expect(await onNode("ls")).toBe("");
  });

  it("cordons, passes a test that exceeds the agent's limits, and uncordons", async () => {
    expect(await run(manual("Validation and repair", 1))).toMatch(/Passed.*uncordoned/s);
    expect(await onNode("cat state")).toBe("finished");
  });

  it.each([
    ["kubectl uncordon", () => run("kubectl uncordon gpu-2"), "Aborted"],
    ["a new pod", () => run(startJob), "Aborted"],
    [
      "a killed agent",
      () => onNode("kill -KILL $(pgrep --full '^node /usr/local/bin/ringrift agent')"),
      "The agent restarted",
    ],
  ])("is aborted by %s", async (_, interrupt, reason) => {
    await onNode("rm state; touch hold");
    await run("kubectl cordon gpu-2");
    const result = validate();
    await soon(() => onNode("cat state")).toBe("running");
    await interrupt();
    await soon(() => onNode("cat state")).toBe("terminated");
    expect(await result).toMatch(new RegExp(`${reason}.*exit 3`));
    await onNode("rm hold");
    await run("kubectl delete --ignore-not-found pod job; kubectl uncordon gpu-2");
    await agentIsReady();
  });

  it("repairs a node with one reboot, and keeps the evidence", async () => {
    // A fault from before the leader has noticed the last uncordon would not be repaired.
    await soon(detail).toMatchObject({ drain: null });
    await onNode(
      `echo "$(date -u -d +1sec +%FT%TZ) gpu-2 kernel: NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus." >>/run/kernel.log`,
    );
    await soon(() => onNode("cat reboots")).toBe("root");
    expect(await run(isCordoned)).toBe("true");
    // To the agent, a reboot is a new pod, a new boot ID and an empty kernel log.
    await onNode(`: >/run/kernel.log; ${newBootId}`);
    await run(`kubectl delete ${agentPod}`);
    await soon(async () => (await detail()).repair).toMatchObject({ state: "completed" });
    expect(await run(isCordoned)).toBe("");
    expect(await onNode(`cat reboots state; ${savedReport}`)).toBe("root\nfinished\nreport by root");
  });

  it("leaves no files when it is uninstalled", async () => {
    await run(manual("Uninstalling"));
    expect(await onNode("find /run/ringrift /var/lib/ringrift 2>/dev/null || true")).toBe("");
  });
});
