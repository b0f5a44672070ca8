import { O_PATH } from "./held-file.ts";

export const readerName = "ringrift-output";

/**
 * Permission checks. A root agent assumes the user's identity, so that the kernel or the file server decides. The installed
 * agent cannot, and its capabilities bypass the kernel's checks, so it evaluates modes and POSIX ACLs itself. Each check
 * applies to a descriptor, which a job cannot replace afterwards.
 */
const permissions = `
const READ = 4, SEARCH = 1;
const acls = new Map();
function run(fd, program, option) {
  const options = { stdio: ["ignore", "pipe", "ignore", fd], env: { PATH: "/usr/bin:/bin" }, encoding: "latin1" };
  return require("node:child_process").execFileSync(program, [option, at(3)], options);
}
function aclOf(fd, { dev, ino, ctimeMs }) {
  const key = [dev, ino, ctimeMs].join();
  if (acls.size > 1000) acls.clear();
  // Node cannot read ACLs. Without getfacl, a file that has one is refused.
  if (!acls.has(key)) acls.set(key, run(fd, "ls", "-dnL")[10] === "+" ? run(fd, "getfacl", "-cnE") : null);
  return acls.get(key);
}
function isPermitted(fd, { uid, groups }, access) {
  const stat = fs.fstatSync(fd);
  const grants = (shift) => ((stat.mode >> shift) & access) !== 0;
  if (stat.uid === uid) return grants(6);
  const acl = aclOf(fd, stat);
  if (acl === null) return grants(groups.includes(stat.gid) ? 3 : 0);
  const entries = [...acl.matchAll(/^(user|group):(\\d*):(...)/gm)];
  let own = entries.filter(([, kind, id]) => kind === "user" && id === String(uid));
  if (own.length === 0) own = entries.filter(([, kind, id]) => kind === "group" && groups.includes(Number(id || stat.gid)));
  // The group bits are the ACL's mask.
  return own.length === 0 ? grants(0) : grants(3) && own.some((entry) => entry[3].includes(access === READ ? "r" : "x"));
}
function become({ uid, groups }) {
  process.seteuid(0);
  process.setgroups(groups);
  process.setegid(groups[0] ?? 65534);
  process.seteuid(uid);
}
function asUser(user, use) {
  if (user.uid === 0) return use(() => true);
  let isUser = false;
  try {
    if (process.getuid() === 0) { become(user); isUser = true; }
  } catch {}
  try {
    return use((fd, access) => isUser || isPermitted(fd, user, access));
  } finally {
    if (isUser) become({ uid: 0, groups: [0] });
  }
}`;

/** Resolves one component at a time, because the kernel would start absolute links at the agent's root. */
const resolution = `
const PROC_SUPER_MAGIC = 0x9fa0, MAX_LINKS = 40, MAX_STEPS = 256;
function resolve(name, root, cwd, permits) {
  const idOf = (fd) => { const { dev, ino } = fs.fstatSync(fd, { bigint: true }); return dev + ":" + ino; };
  const left = name.split("/");
  let place = name.startsWith("/") ? root : cwd;
  for (let links = 0; left.length > 0; ) {
    const part = left.shift();
    if (part === "" || (part === ".." && idOf(place) === idOf(root))) continue;
    // The links in procfs describe the reader, or processes that the user may not inspect.
    if (opened.length > MAX_STEPS || !permits(place, SEARCH) || fs.statfsSync(at(place)).type === PROC_SUPER_MAGIC) return null;
    const next = open(at(place) + "/" + part, O_PATH | fs.constants.O_NOFOLLOW);
    if (!fs.fstatSync(next).isSymbolicLink()) { place = next; continue; }
    if (++links > MAX_LINKS) return null;
    const target = fs.readlinkSync(at(place) + "/" + part);
    left.unshift(...target.split("/"));
    if (target.startsWith("/")) place = root;
  }
  return place;
}`;

/** The source of the reader process. Each read opens the file again, which makes NFS revalidate its cached size. */
export const readerProgram: string = `
process.title = "${readerName}";
const fs = require("node:fs");
const O_PATH = ${O_PATH};
const at = (fd) => "/proc/self/fd/" + fd;
const opened = [];
function open(path, flags) {
  opened.push(fs.openSync(path, flags));
  return opened.at(-1);
}
${permissions}
${resolution}
function read(fd, { from, to = Infinity, maxBytes }) {
  const { dev, ino, size, birthtimeMs, mtimeMs } = fs.fstatSync(fd);
  const end = Math.min(size, to);
  const start = Math.max(size < from ? 0 : from, end - maxBytes);
  const buffer = Buffer.allocUnsafe(Math.max(0, end - start));
  const data = buffer.toString("base64", 0, fs.readSync(fd, buffer, 0, buffer.length, start));
  return { id: dev + ":" + ino, size, createdAt: birthtimeMs / 1000, modifiedAt: mtimeMs / 1000, start, data };
}
function answer({ path, lookup, user, range }) {
  try {
    const held = open(path, O_PATH);
    const places = lookup === undefined ? [] : ["/root", "/cwd"].map((link) => open(at(held) + link, O_PATH));
    return asUser(user, (permits) => {
      const file = lookup === undefined ? held : resolve(lookup, ...places, permits);
      if (file === null || !fs.fstatSync(file).isFile() || !permits(file, READ)) return null;
      // A lease would block the open.
      return read(open(at(file), fs.constants.O_RDONLY | fs.constants.O_NONBLOCK), range);
    });
  } catch {
    return null;
  } finally {
    for (const fd of opened.splice(0)) fs.closeSync(fd);
  }
}
const input = Buffer.alloc(65536);
for (let rest = "", length; (length = fs.readSync(0, input)) > 0; ) {
  const lines = (rest + input.toString("latin1", 0, length)).split("\\n");
  rest = lines.pop();
  for (const line of lines) fs.writeFileSync(1, JSON.stringify(answer(JSON.parse(Buffer.from(line, "latin1")))) + "\\n");
}`;
