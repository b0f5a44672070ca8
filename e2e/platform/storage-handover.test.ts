import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { startCluster } from "../harness/cluster/cluster.ts";
import { startEtcd } from "../harness/services/etcd.ts";

it.each(["built-in", "etcd"])(
  "a leader with a full disk hands over to the only server that can store (%s)",
  async (backend) => {
    const root = mkdtempSync(join(tmpdir(), "ringrift-handover-"));
    const volumes = [1, 2, 3].map((number) => join(root, `server-${number}`));
    for (const volume of volumes) {
      mkdirSync(volume);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=100m", "tmpfs", volume]);
    }
    onTestFinished(() => {
      execFileSync("umount", ["--lazy", ...volumes]);
      rmSync(root, { recursive: true });
    });
    const etcd = backend === "etcd" ? await startEtcd(1) : null;
    onTestFinished(() => etcd?.stop());
    const { servers, stop } = await startCluster({
      servers: 3,
      agents: 0,
      serverEnv:
        etcd === null
          ? {}
          : { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" },
      ownEnv: (id) => ({ RINGRIFT_DATA_DIR: join(root, id) }),
    });
    onTestFinished(stop);
    const first = await agreedLeader(servers, servers);
    const healthy = servers.findLast(({ id }) => id !== first.id) ?? expect.fail();
    const full = servers.filter((server) => server !== healthy);
    for (const { id } of full) writeFileSync(join(root, id, "other"), Buffer.alloc(60e6));
    await agreedLeader(servers, [healthy]);
    expect(full.map(({ program }) => program.output()).join()).toContain(`over to ${healthy.id}`);

    // A full disk does not exclude a server from a failover.
    await healthy.program.kill("SIGKILL");
    await agreedLeader(full, full);
  },
);
