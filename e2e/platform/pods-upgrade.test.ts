import { describe, expect, it } from "vitest";
import {
  install,
  leftovers,
  long,
  manual,
  nothing,
  remove,
  run,
  soon,
  train,
  upgrade,
  useChartCluster,
  waitUntilNamed,
} from "../harness/pods/chart-cluster.ts";
import { hungRuns } from "../harness/pods/pod-runs.ts";

useChartCluster();

describe("one server of the last release", { timeout: long }, () => {
  const mixtral = hungRuns.slice(0, 1);
  const secret = "kubectl --namespace ringrift get secret ringrift --output 'jsonpath={.data}'";
  let keys = "";

  async function expectDecisions(): Promise<void> {
    await soon("ringrift silences").toContain("new fans");
    await soon("ringrift notify").toContain("10.85.1.1:9");
    expect(await run(secret)).toBe(keys);
  }

  it("is upgraded while a job runs", async () => {
    await run(`${install} --set servers.count=1 --set image.tag=released`);
    await soon("ringrift silence gpu-1 --for 2h --reason 'new fans'").toContain("Silenced");
    await run("ringrift notify add heartbeat http://10.85.1.1:9/alive");
    keys = await run(secret);
    await train(...mixtral);
    await soon("ringrift jobs").toContain("ml/mixtral");
    await run(`${upgrade} --set image.tag=`);
    await waitUntilNamed(mixtral);
    await expectDecisions();
  });

  it("becomes three, of which the leader may fail", async () => {
    await run(manual("Scaling up"));
    await soon("ringrift status --all").toContain("quorum 3 of 3");
    await expectDecisions();
    const leader = "ringrift leader | awk '$1 == \"leader\" { print $2 }'";
    await soon(leader).toMatch(/^ringrift-server-\d$/);
    const first = await run(leader);
    await run(`kubectl --namespace ringrift delete pod ${first} --wait=false`);
    await soon(leader).toMatch(new RegExp(`^(?!${first})ringrift-server-\\d$`));
    await soon("ringrift alerts").toMatch(/job ml\/mixtral is stuck: rank 2 in pod mixtral-2-/);
  });

  it("cordons a node once that is allowed", async () => {
    await run(`${upgrade} --set servers.drain=true`);
    await soon("ringrift drain gpu-1 --reason fans").toContain("gpu-1");
    expect(await run("kubectl get node gpu-1 --output 'jsonpath={.spec.unschedulable}'")).toBe("true");
    await run("ringrift undrain gpu-1");
  });

  it("becomes one again", async () => {
    await soon("ringrift status --all").toContain("quorum 3 of 3");
    await run(manual("Scaling down"));
    await soon("ringrift leader").toMatch(/^leader +ringrift-server-0$/m);
    await expectDecisions();
    await soon("ringrift members").not.toMatch(/ringrift-server-[12]/);
  });

  it("leaves nothing when it is removed", remove);
});

describe("node conditions", { timeout: long }, () => {
  const statuses = (type: string): string =>
    `kubectl get nodes --output 'jsonpath={.items[*].status.conditions[?(@.type=="${type}")].status}'`;
  const conditions = statuses("RingRiftDrainRecommended");
  const enable = manual("Node conditions");
  // Both nodes share this machine's kernel, so each gets a file as its kernel log.
  const values = "--set servers.count=1,settings.RINGRIFT_KMSG=/host/run/kernel.log";

  async function expectPublished(): Promise<void> {
    await expect
      .poll(() => run(conditions), { interval: 1000, timeout: 240_000 })
      .toMatch(/^True (?:False|Unknown)$/);
  }

  async function expectRemoved(): Promise<void> {
    expect(await run(conditions)).toBe("");
    expect(await run(statuses("Ready"))).toBe("True True");
  }

  it("show a fault and its alert in kubectl describe node", async () => {
    for (const node of ["gpu-1", "gpu-2"]) await run("touch /run/kernel.log", node);
    await run(`${install} ${values}`);
    await run(
      `echo "$(date -u +%FT%TZ) gpu-1 kernel: NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus." >>/run/kernel.log`,
    );
    await run(enable);
    await expectPublished();
    await soon("kubectl describe node gpu-1").toMatch(
      /RingRiftDrainRecommended +True .* GpuLost .*Warning +GpuLost +\w+ +ringrift /s,
    );
  });

  it("are removed by a rollback", async () => {
    await run("helm rollback ringrift 1 --namespace ringrift --wait");
    await expectRemoved();
  });

  it("are removed when the value is disabled", async () => {
    await run(enable);
    await expectPublished();
    await run(`${upgrade.replace(" --wait", "")} --set servers.nodeConditions=false`);
    await expectRemoved();
  });

  it("are removed by the next upgrade if the hook did not run", async () => {
    await run(enable);
    await expectPublished();
    await run(`${upgrade} --set servers.nodeConditions=false --no-hooks`);
    await expectPublished();
    await run(upgrade);
    await expectRemoved();
  });

  it("are removed by helm uninstall while the leader is still running", async () => {
    await run(enable);
    await expectPublished();
    expect(await run("kubectl get events --field-selector reason=GpuLost --output name | wc -l")).toBe("1");
    await run(`
      kubectl --namespace ringrift delete statefulset ringrift-server --cascade=orphan
      helm uninstall ringrift --namespace ringrift --wait`);
    await expect
      .poll(() => run("kubectl --namespace ringrift logs ringrift-server-0"), {
        interval: 2000,
        timeout: 180_000,
      })
      .toMatch(/Failed to .* in Kubernetes: .* returned 40[13]/);
    await expectRemoved();
    await run(
      "kubectl --namespace ringrift delete pod/ringrift-server-0 pvc/data-ringrift-server-0 --ignore-not-found",
    );
    await expect.poll(leftovers, { interval: 1000 }).toBe(nothing);
  });

  it("are removed by the documented command after helm template", async () => {
    const template = `helm template ringrift deploy/kubernetes --namespace ringrift ${values},servers.nodeConditions=true`;
    await run(`${template} | kubectl apply --filename -`);
    await soon(conditions).toMatch(/^\w+ \w+$/);
    await run(`${template} | kubectl delete --cascade=foreground --filename -`);
    await run(manual("Node conditions", 1));
    await expectRemoved();
  });
});
