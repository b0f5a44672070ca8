import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JobList, NodeList, PastJobList } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import {
  ask,
  cluster,
  directory,
  images,
  install,
  long,
  manual,
  remove,
  run,
  soon,
  train,
  upgrade,
  useChartCluster,
  waitUntilNamed,
} from "../harness/pods/chart-cluster.ts";
import { image } from "../harness/pods/images.ts";
import { failingPods, hungRuns, idOf, ownLabel } from "../harness/pods/pod-runs.ts";
import { commandsOf, repository } from "../harness/releases/release.ts";

useChartCluster();

/** Both nodes are the machine of the tests, and other tests run beside these. */
const ofBusyMachine = /^(?:overloaded|out_of_memory|\w+_pressure)$/;

function faultsOf(nodeList: string): Record<string, readonly string[]> {
  const { nodes } = JSON.parse(nodeList) as NodeList;
  return Object.fromEntries(
    nodes.map(({ id, state, faults }) => [
      id,
      faults.length === 0 && state !== "healthy"
        ? [state]
        : faults.flatMap(({ kind, summary }) => (ofBusyMachine.test(kind) ? [] : summary)),
    ]),
  );
}

describe("the image", { timeout: long }, () => {
  it("has at most 100 MB compressed, and the programs that ask drives", async () => {
    expect(Number(await images.run(`docker save ${image} | gzip | wc -c`))).toBeLessThan(100e6);
    const programs = "smartctl --version && nvme version && id -u";
    const printed = await inDocker(`docker run --rm --entrypoint sh ${image} -c '${programs}'`);
    expect(printed).toMatch(/^smartctl .*^nvme version .*^1000$/ms);
  });

  it("watches a host by the line of README, and is a server without root by that of the manual", async () => {
    const line = /^docker run .*\\\n.*/m.exec(
      readFileSync(join(repository, "docs/reference/docker.md"), "utf8"),
    )?.[0];
    const status = "curl --silent http://127.0.0.1:8790";
    await inDocker(`(${line}) >/dev/null 2>&1 &`);
    await expect
      .poll(async () => faultsOf(await run(`${status}/v1/nodes`, "gpu-2")), { interval: 1000 })
      .toMatchObject({ "gpu-2": [] });
    expect(await run("stat --format %a /run/ringrift/runs", "gpu-2")).toBe("1733");
    await inDocker(`docker stop --all\n${commandsOf("docker", "Server only")[0]}`);
    await soon(`${status}/readyz?verbose`, "gpu-2").toMatch(/\[\+\] ?leader/);
    await inDocker("docker rm --all --force; rm -r /run/ringrift");
  });

  /** On a node, whose ports and folders are not those of this machine. */
  function inDocker(commands: string): Promise<string> {
    const variables = Object.entries(images.variables).map(([name, value]) => `${name}='${value}'`);
    return cluster.run(`export ${variables.join(" ")}\n${commands}`, "gpu-2");
  }
});

describe("the Helm chart without values", { timeout: long }, () => {
  it("is a healthy cluster of three servers and an agent on each node", async () => {
    await run(install);
    await soon("ringrift status --all").toMatch(/^. All 2 nodes are usable.*quorum 3 of 3/s);
    await expect
      .poll(async () => faultsOf(await run("ringrift nodes --json")), { interval: 1000 })
      .toMatchObject({ "gpu-1": [], "gpu-2": [] });
    expect(await run("kubectl --namespace ringrift logs ringrift-server-0")).not.toContain(
      "accessible to other users",
    );
    expect(await run(manual("Install", 3).split("\n")[0] ?? "")).toMatch(/^\w{40}$/);
  });

  it("keeps the agents' files if its uninstall hook is applied by mistake", async () => {
    const hooks = "helm get hooks ringrift --namespace ringrift";
    await run(`
      touch /var/lib/ringrift/node-agent/gpu-1/marker
      ${hooks} | kubectl apply --filename -
      kubectl --namespace ringrift rollout status daemonset/ringrift-removal
      kubectl --namespace ringrift wait --for condition=complete --timeout 120s job/ringrift-removal
      ${hooks} | kubectl delete --cascade=foreground --filename -`);
    expect(await run("ls /var/lib/ringrift/node-agent/gpu-1")).toContain("marker");
  });

  it("cordons no node, and says how to allow that", async () => {
    await expect(run("ringrift drain gpu-1 --reason fans")).rejects.toThrow("servers.drain=true");
    await run(`
      kubectl get nodes --as system:serviceaccount:ringrift:ringrift
      kubectl --namespace ringrift exec service/ringrift -- test -r /var/run/secrets/kubernetes.io/serviceaccount/token`);
    expect(await run("kubectl describe nodes")).not.toContain("RingRiftDrainRecommended");
    for (const account of ["ringrift", "ringrift-agent"]) {
      const may = `kubectl auth can-i patch nodes --as system:serviceaccount:ringrift:${account} 2>/dev/null || true`;
      expect(await run(may)).toBe("no");
    }
  });

  it.each([
    ["server.count=1", "Unknown chart value server."],
    [
      "servers.count=1",
      "1 of 3 servers cannot elect a leader. First run: ringrift servers remove ringrift-server-2;",
    ],
    ["servers.count=5,servers.listed=3", "new servers do not join automatically"],
    ["agent.runtimeClassName=nvidia", "has no RuntimeClass nvidia"],
  ])("refuses %s", async (value, why) => {
    await expect(run(`${upgrade} --set ${value}`)).rejects.toThrow(why);
  });

  it("names the pod that holds up each run, in one alert for each", async () => {
    await run(`${upgrade} --set agent.jobLabel=${ownLabel}`);
    await train(...hungRuns);
    await waitUntilNamed(hungRuns);
    const subjects = async (): Promise<string[]> =>
      (await ask<AlertList>("alerts")).alerts
        .flatMap(({ subject, kind }) =>
          ofBusyMachine.test(kind ?? "") ? [] : subject === "node" ? `${kind}` : subject,
        )
        .sort();
    await expect.poll(subjects).toEqual(hungRuns.map((one) => `job:kubernetes:${idOf(one)}`).sort());
    expect(await run("ringrift job mixtral")).toMatch(
      /rank 2 in pod mixtral-2-\w+ is blocked in the data loader\n +3 ranks waiting/,
    );
    const command = /\$ (kubectl logs .*)/.exec(await run("ringrift job of-kubeflow-0"))?.[1] ?? "false";
    expect(await run(command)).toContain("ValueError: bad sample");
  });

  it("names the same pods after a restart of the agents", async () => {
    await run(`
      kubectl --namespace ringrift rollout restart daemonset/ringrift-agent
      kubectl --namespace ringrift rollout status daemonset/ringrift-agent`);
    await waitUntilNamed(hungRuns);
    const ranks = (await ask<JobList>("jobs")).jobs.map(({ id, progress }) => `${id} ${progress?.ranks}`);
    const running = hungRuns.map((one) => `${idOf(one)} ${one.pods - (one.hang?.[1] === "crash" ? 1 : 0)}`);
    expect(ranks.sort()).toEqual(running.sort());
  });

  it("diagnoses uninstrumented pods from their logs and their state", async () => {
    const file = join(directory, "failing.json");
    const items = [...failingPods("bug", "{}['CANARY']"), ...failingPods("hungry", "b'x' * 2**30")];
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await run(`kubectl --namespace ml create --filename ${file}`);
    const ended = async (): Promise<unknown> =>
      (await ask<PastJobList>("jobs --ended")).jobs.toSorted((a, b) => a.id.localeCompare(b.id));
    const nodes = expect.arrayContaining(["gpu-1", "gpu-2"]);
    await expect.poll(ended, { interval: 2000, timeout: 180_000 }).toMatchObject([
      {
        id: "ml/bug",
        nodes,
        diagnosis: { verdict: "job", rank: 1, node: "gpu-2", summary: expect.stringContaining("KeyError") },
      },
      {
        id: "ml/hungry",
        nodes,
        diagnosis: { verdict: "job", rank: 1, summary: expect.stringContaining("OOM-killed") },
      },
    ]);
    const screen = await run("ringrift job bug-1");
    expect(screen).toContain("Kubernetes: failed, exit code 1");
    expect(screen).not.toContain("CANARY");
  });

  it("tells a pod whether it may train", async () => {
    const url = /`(http:\S+\/gate)`/.exec(
      readFileSync(join(repository, "docs/reference/kubernetes-jobs.md"), "utf8"),
    )?.[1];
    const script = `import urllib.request; print(urllib.request.urlopen("${url}").read())`;
    expect(await run(`kubectl --namespace ml exec of-user-0 -- python3 -c '${script}'`)).toContain(
      '"run":true',
    );
  });

  it("finds the driver that the GPU Operator brings later", async () => {
    const capture = join(repository, "packages/probes/fixtures/xml/h100-sxm5-v13.xml");
    const driver = `
      mkdir -p /run/nvidia/driver && mount -t tmpfs none /run/nvidia/driver && cd /run/nvidia/driver
      install -D /usr/lib/*-linux-gnu/libz.so.1 usr/lib/x86_64-linux-gnu/libnvidia-ml.so.1
      mkdir usr/bin && cp ${capture} usr/bin/nvidia-smi.xml
      printf '#!/bin/sh\\ngrep -q libnvidia-ml /proc/self/maps && cat "$0.xml"\\n' >smi && install smi usr/bin/nvidia-smi`;
    await run(driver, "gpu-2");
    await soon("ringrift gpus").toMatch(/gpu-2 .*H100/);
    await run("umount --lazy /run/nvidia/driver", "gpu-2");
  });

  it("lets a pod scrape every endpoint of the agents' Service", async () => {
    await run(`${upgrade} --set serviceMonitor.scrapeAgents=true`);
    const script = `import sys, urllib.request; print(urllib.request.urlopen(sys.argv[1]).read().decode())`;
    await soon(`
      for address in $(kubectl --namespace ringrift get endpointslices --selector kubernetes.io/service-name=ringrift-agents --output 'jsonpath={..addresses[0]}'); do
        kubectl --namespace ml exec of-user-0 -- python3 -c '${script}' http://$address:8791/metrics
      done | grep -o 'node="gpu-."' | sort -u | xargs`).toContain("node=gpu-1 node=gpu-2");
  });

  it("leaves nothing when it is removed", remove);
});
