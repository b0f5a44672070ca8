/**
 * Prints the `DirectoryScan` of a directory and its direct subdirectories as JSON. The most recently changed subdirectories come
 * first. Where there are too many files, the directory itself counts as one. It runs in a process of its own, since a network
 * file system can hang whatever reads it. Its arguments are the directory, a process name by which the next agent finds a run
 * that still hangs, and the time after which a file counts as future-dated.
 */
export const folderScript = `
const { createHash } = require("node:crypto");
const { opendirSync, statSync, writeFileSync } = require("node:fs");
writeFileSync("/proc/self/comm", process.argv[2]);
let left = 10000;
let mtimeSum = 0n;
const scan = { mtime: 0, ctime: 0, digest: 0, futureFiles: 0 };
function count({ ino, size, mtimeMs, ctimeMs }) {
  if (mtimeMs / 1000 > Number(process.argv[3])) scan.futureFiles += 1;
  else scan.mtime = Math.max(scan.mtime, mtimeMs / 1000);
  scan.ctime = Math.max(scan.ctime, ctimeMs / 1000);
  mtimeSum += BigInt(Math.round(mtimeMs));
  scan.digest += createHash("sha256").update(ino + " " + size).digest().readUInt32LE();
}
function look(folder) {
  const folders = [];
  const entries = opendirSync(folder);
  for (let entry = entries.readSync(); entry !== null; entry = entries.readSync()) {
    left -= 1;
    if (left < 0) {
      count(statSync(folder));
      break;
    }
    const path = folder + "/" + entry.name;
    const found = statSync(path, { throwIfNoEntry: false });
    if (found?.isFile()) count(found);
    if (found?.isDirectory()) folders.push([found.ctimeMs, path]);
  }
  entries.closeSync();
  return folders.sort((a, b) => b[0] - a[0]).map(([, path]) => path);
}
try {
  for (const folder of look(process.argv[1])) {
    try {
      look(folder);
    } catch {}
  }
  console.log(JSON.stringify({ ...scan, mtimeSum: Number(mtimeSum) }));
} catch (error) {
  console.error(error.code);
  process.exitCode = 1;
}`;
