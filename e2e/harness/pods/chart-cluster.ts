import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JobList } from "@ringrift/protocol";
import { afterAll, beforeAll, expect } from "vitest";
import { commandsOf } from "../releases/release.ts";
import { Images, image } from "./images.ts";
import { PodCluster } from "./pod-cluster.ts";
import { idOf, objectsOf, type PodRun } from "./pod-runs.ts";

export const manual = (heading: string, block = 0): string =>
  commandsOf("kubernetes*", heading)[block] ?? "false";
const [installLine = "", alias = ""] = manual("Install", 1).split("\n");
export const install: string = installLine;
export const upgrade: string = manual("Upgrade").trim();
export const long = 900_000;

export const directory: string = mkdtempSync(join(tmpdir(), "ringrift-pods-"));
export let images: Images;
export let cluster: PodCluster;
export let nothing = "";

export const run = (commands: string, node?: string): Promise<string> =>
  cluster.run(`${alias}\n${commands}`, node);
export const ask = async <Answer>(verb: string): Promise<Answer> =>
  JSON.parse(await run(`ringrift ${verb} --json`));
export const soon = (commands: string, node?: string): ReturnType<typeof expect.poll<string>> =>
  expect.poll(() => run(commands, node), { interval: 1000 });

/** Builds the images and runs a cluster for the tests of this file. */
export function useChartCluster(): void {
  beforeAll(async () => {
    execFileSync("mount", ["-t", "tmpfs", "none", directory]);
    images = new Images(join(directory, "images"));
    await images.build();
    await images.buildReleased();
    cluster = new PodCluster(
      join(directory, "cluster"),
      await images.save(image, "localhost/ringrift:released"),
    );
    await cluster.ready();
    nothing = await leftovers();
  }, long);

  afterAll(async () => {
    await cluster?.stop();
    execFileSync("umount", ["--recursive", "--lazy", directory]);
    rmSync(directory, { recursive: true });
  });
}

/** Whatever an installation could leave, in Kubernetes and on its nodes. */
export async function leftovers(): Promise<string> {
  const kinds =
    "all,pvc,secrets,configmaps,serviceaccounts,pdb,roles,rolebindings,clusterroles,clusterrolebindings,priorityclasses";
  const files = "ls -d /run/ringrift /var/lib/ringrift 2>/dev/null || true";
  const objects = `kubectl get ${kinds} --all-namespaces --output name | grep ringrift || true`;
  return [await run(objects), await run(files), await run(files, "gpu-2")].join("");
}

export async function train(...runs: readonly PodRun[]): Promise<void> {
  const file = join(directory, "runs.json");
  writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: runs.flatMap(objectsOf) }));
  await run(`
    kubectl create namespace ml
    cd ${directory}
    ${manual("Instrumentation")}
    kubectl --namespace ml create configmap code --from-file ringrift.py --from-file ${import.meta.dirname}/train.py
    until kubectl --namespace ml get serviceaccount default; do sleep 0.2; done
    kubectl --namespace ml create --filename ${file}`);
}

/** Also checks that no other pod is blamed on the way. */
export async function waitUntilNamed(runs: readonly PodRun[]): Promise<void> {
  const blamed = new Set<string>();
  const stuck = async (): Promise<readonly string[]> => {
    const { jobs } = await ask<JobList>("jobs");
    const named = jobs.flatMap(({ id, progress }) => {
      if (progress?.motion !== "stuck" || progress.heldUpBy === null) return [];
      const pod = `${id}: ${progress.heldUpBy.pod?.replace(/(?<=\d)-\w{5}$/, "")}`;
      blamed.add(pod);
      return `${pod} ${progress.heldUpBy.why}`;
    });
    return named.sort();
  };
  const pods = runs.map((one) => `${idOf(one)}: ${one.name}-${one.hang?.[0]}`);
  const expected = runs.map((one, at) => `${pods[at]} ${one.hang?.[2]}`).sort();
  await expect.poll(stuck, { interval: 3000, timeout: 600_000 }).toEqual(expected);
  expect([...blamed].sort()).toEqual(pods.sort());
}

export async function remove(): Promise<void> {
  const [uninstall = "", deleteNamespace = ""] = manual("Uninstalling").split("\n");
  await run(`kubectl delete namespace ml\n${uninstall}`);
  await expect.poll(leftovers, { interval: 1000 }).toBe(nothing);
  await run(deleteNamespace);
}
