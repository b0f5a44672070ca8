import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { ApiClient } from "../harness/cluster/api-client.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { unpackRelease } from "../harness/releases/released.ts";
import { startEtcd } from "../harness/services/etcd.ts";

const eventually = (check: () => unknown, timeout = 30_000): Promise<unknown> =>
  vi.waitFor(check, { timeout, interval: 250 });

/** Each server has its own tmpfs. */
async function start(backend: string, count: number) {
  const root = mkdtempSync(join(tmpdir(), "ringrift-full-disks-"));
  const volumes = Array.from({ length: count }, (_, index) => join(root, `server-${index + 1}`));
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
    servers: count,
    agents: 0,
    serverEnv:
      etcd === null ? {} : { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" },
    ownEnv: (id) => ({ RINGRIFT_DATA_DIR: join(root, id) }),
  });
  onTestFinished(stop);
  const first = await agreedLeader(servers, servers);
  const full = new Set<string>();
  // Like another program, it keeps taking every block that is freed.
  const refill = (): void => {
    for (const id of full)
      expect(() => writeFileSync(join(root, id, "other"), zeros, { flag: "a" })).toThrow("ENOSPC");
  };
  const timer = setInterval(refill, 20);
  onTestFinished(() => clearInterval(timer));
  return {
    servers,
    first,
    leader: servers.find(({ id }) => id === first.id) ?? expect.fail(),
    followers: servers.filter(({ id }) => id !== first.id),
    /** Without its reserve, a disk behaves like a full copy-on-write file system. */
    fill: (members: readonly Member[], reserve: "with reserve" | "without reserve"): void => {
      for (const { id } of members) {
        if (reserve === "without reserve")
          rmSync(join(root, id, "health-server", id, "reserve"), { recursive: true });
        full.add(id);
        refill();
      }
    },
    free: (): void => {
      for (const id of full) rmSync(join(root, id, "other"));
      full.clear();
    },
  };
}
const zeros = Buffer.alloc(101 * 1024 * 1024);

async function pause({ url }: Member, reason: string): Promise<string> {
  const response = await new ApiClient(url).call("POST /v1/automation/pause", { reason });
  return `${response.status} ${await response.text()}`;
}

async function expectPause(servers: readonly Member[], reason: string): Promise<void> {
  for (const { url } of servers)
    await eventually(async () =>
      expect(await (await fetch(`${url}/v1/automation`)).text()).toContain(reason),
    );
}

const resume = ({ url }: Member): Promise<number> =>
  new ApiClient(url).status("POST /v1/automation/resume", {});

it.each([
  ["built-in", 1],
  ["built-in", 3],
  ["etcd", 3],
])("changes, restarts and elections succeed on full disks (%s, %i servers)", async (backend, count) => {
  const { servers, first, leader, followers, fill } = await start(backend, count);
  fill(servers, "with reserve");
  for (const server of [...servers, ...servers, leader]) {
    expect(await resume(server)).toBe(200);
    expect(await pause(server, "disks are full")).toMatch(/^200/);
  }
  expect(await agreedLeader(servers, servers)).toEqual(first);
  await leader.program.kill("SIGKILL");
  if (count > 1) await agreedLeader(followers, followers);
  for (const follower of followers) await follower.program.kill("SIGKILL");
  for (const server of servers) server.start();
  await agreedLeader(servers, servers);
  await expectPause(servers, "disks are full");
});

it.each([
  ["built-in", "every server", /^503.*disk in .*ENOSPC.*nothing was changed/],
  ["built-in", "the followers", /^503.*disk is full or failing on .* and .*nothing was changed/],
  ["etcd", "every server", /^503.*disk in .*ENOSPC.*nothing was changed/],
])(
  "a change that cannot be stored is rejected, and the leader stays (%s, %s)",
  async (backend, which, error) => {
    const { servers, first, leader, followers, fill, free } = await start(backend, 3);
    await eventually(async () => expect(await pause(leader, "earlier")).toMatch(/^200/));
    await expectPause(servers, "earlier");
    fill(which === "every server" ? servers : followers, "without reserve");
    for (const { url } of servers) {
      const response = await new ApiClient(url).call("POST /v1/automation/resume", {});
      expect(`${response.status} ${await response.text()}`).toMatch(error);
    }
    expect(await agreedLeader(servers, servers)).toEqual(first);
    free();
    const silence = { kind: "gpu_lost", durationSeconds: 60 };
    await eventually(async () =>
      expect(await new ApiClient(leader.url).status("POST /v1/silences", silence)).toBe(200),
    );
    await expectPause(servers, "earlier");
    expect(await agreedLeader(servers, servers)).toEqual(first);
  },
);

it("the no_leader notification names the disks that prevent an election", async () => {
  const { servers, leader, fill, free } = await start("built-in", 3);
  const sink = await startSink();
  onTestFinished(sink.close);
  const receiver = { name: "hook", type: "webhook", target: sink.url };
  expect(await new ApiClient(leader.url).status("POST /v1/receivers", receiver)).toBe(200);
  fill(servers, "without reserve");
  await leader.program.kill("SIGKILL");
  leader.start();
  const outages = () =>
    sink.calls.map(({ text }) => JSON.parse(text).data).filter(({ kind }) => kind === "no_leader");
  await eventually(() => expect(outages()).toHaveLength(2), 90_000);
  expect(outages()[0].id).toBe(outages()[1].id);
  for (const outage of outages()) {
    expect(outage.lines[0]).toMatch(/cannot save its vote to disk in .*ENOSPC/);
    expect(JSON.stringify(outage)).not.toContain("servers voting");
  }
  free();
  await agreedLeader(servers, servers);
});

it("the last release opens a vote file that was written on a full disk", async () => {
  const { servers, leader, fill, free } = await start("built-in", 1);
  const release = unpackRelease();
  onTestFinished(release.remove);
  fill(servers, "with reserve");
  await eventually(async () => expect(await pause(leader, "before the rollback")).toMatch(/^200/));
  await leader.program.kill("SIGKILL");
  free();
  leader.programs = release.programs;
  leader.start();
  await agreedLeader(servers, servers);
  await expectPause(servers, "before the rollback");
});
