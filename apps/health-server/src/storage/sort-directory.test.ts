import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, watch } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";

const largeRow = "insert into state values (1, zeroblob(10000000))";

it("without a writable temporary directory, a database is rebuilt in the data directory", async () => {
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
    const { usage, disk } = openServerStorage({ dataDir: process.argv[1], nodeId: "s1" }, { log: console, clock: {} });
    await usage.exclusive(({ run }) => run([{ sql: process.argv[2] }]));
    await disk.usage.rebuild();
    process.exit();
  })`;
  await promisify(execFile)(process.execPath, ["-e", script, dataDir, largeRow], {
    cwd: import.meta.dirname,
    env: { ...process.env, TMPDIR: join(dataDir, "missing") },
  });
  // Newer versions of SQLite use O_TMPFILE, whose files are reported by inode number.
  await expect.poll(() => [...files]).toContainEqual(expect.stringMatching(/^(?:etilqs_|#\d+$)/));
});
