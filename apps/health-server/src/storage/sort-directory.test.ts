import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, watch } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";

const largeSort = `with recursive n(i) as (select 1 union all select i + 1 from n where i < 10000)
  select count(*) from (select 1 from n group by printf('%1000d', i))`;

it("without a writable temporary directory, a large usage query sorts in the data directory", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "ringrift-sort-"));
  const own = join(dataDir, "health-server/s1");
  mkdirSync(own, { recursive: true });
  const files = new Set<string | null>();
  const watcher = watch(own, (_, name) => files.add(name));
  onTestFinished(() => {
    watcher.close();
    rmSync(dataDir, { recursive: true });
  });
  // In a new process, because SQLite chooses the directory once.
  const script = `import("./server-storage.ts").then(async ({ openServerStorage }) => {
    const { usage } = openServerStorage({ dataDir: process.argv[1], nodeId: "s1" }, { log: console, clock: {} });
    await usage.exclusive(({ run }) => run([{ sql: process.argv[2] }]));
    process.exit();
  })`;
  await promisify(execFile)(process.execPath, ["-e", script, dataDir, largeSort], {
    cwd: import.meta.dirname,
    env: { ...process.env, TMPDIR: join(dataDir, "missing") },
  });
  await expect.poll(() => [...files]).toContainEqual(expect.stringMatching(/^etilqs_/));
});
