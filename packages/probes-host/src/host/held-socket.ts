import { lstatSync, realpathSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { ProbeError } from "@ringrift/probe-kit";
import {
  createProgramRunner,
  followLinks,
  type HostTrees,
  listKernelFolder,
  orProblem,
  readIfPossible,
} from "@ringrift/probe-kit/internal";
import { isRunning } from "./services.ts";
import { parseSocketState, parseSocketUnit, type SocketState, type SocketUnit } from "./socket-unit.ts";

/** A socket behind which nobody stands but systemd: a connection would start the service. `unsure`: that could not be found out. */
export interface HeldSocket {
  readonly state: "stopped" | "failed" | "unsure";
  readonly service: string;
}

export type SocketRoots = Pick<HostTrees, "hostRoot" | "runRoot" | "etcRoot" | "sysRoot">;

interface KnownSocket {
  /** Whoever listens anew makes a new file. */
  readonly file: string;
  readonly unit: SocketUnit | null;
  /** What systemctl said since the service stopped, and until when that holds. */
  idle: { readonly state: SocketState | null; readonly until: number } | null;
}

const askEverySeconds = 900;
const askAgainSeconds = 120;
const timeoutMs = 3000;

/**
 * Finds out from files whether a socket may be connected to; null when it may. Only where they say that the service behind it does not
 * run, systemctl is asked why, once.
 */
export function createHeldSockets(
  roots: SocketRoots,
  nowSeconds: () => number,
  program = "systemctl",
): (path: string, signal: AbortSignal) => Promise<HeldSocket | null> {
  const { hostRoot, runRoot, sysRoot } = roots;
  const call = createProgramRunner({ program, timeoutMs, nowSeconds, maxOutputBytes: 4096 });
  const sockets = new Map<string, KnownSocket>();

  async function stateOf(
    socket: KnownSocket,
    unit: SocketUnit,
    signal: AbortSignal,
  ): Promise<SocketState | null> {
    // From a container, the host's systemd cannot be asked.
    if (hostRoot !== "/") return "stopped";
    if (socket.idle !== null && nowSeconds() < socket.idle.until) return socket.idle.state;
    const run = await call(["show", "--property=Id,ActiveState,SubState", unit.name, unit.service], signal);
    const state = run.kind === "exited" && run.code === 0 ? parseSocketState(run.stdout) : null;
    // A service that runs by systemctl alone could stop without a trace in the files.
    const holdsSeconds = state === "running" ? 0 : state === null ? askAgainSeconds : askEverySeconds;
    socket.idle = { state, until: nowSeconds() + holdsSeconds };
    return state;
  }

  return async (path, signal) => {
    if (!isPresent(join(runRoot, "systemd/system"))) return null;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return null;
    const file = `${stats.ino} ${stats.ctimeMs}`;
    let socket = sockets.get(path);
    if (socket?.file !== file) socket = { file, unit: await findUnit(path, roots, signal), idle: null };
    sockets.set(path, socket);
    const { unit } = socket;
    if (unit === null) return null;
    const { service } = unit;
    // systemd keeps this link for as long as the service runs, in whatever control group.
    const link = lstatSync(join(runRoot, "systemd/units", `invocation:${service}`), {
      throwIfNoEntry: false,
    });
    if (link !== undefined || (await isRunning(service, sysRoot, signal)) === true) {
      socket.idle = null;
      return null;
    }
    const state = await stateOf(socket, unit, signal);
    if (state === "running" || state === "taken") return null;
    return { service, state: state ?? "unsure" };
  };
}

/** The unit by which systemd listens at a path; null where there is none. */
async function findUnit(path: string, roots: SocketRoots, signal: AbortSignal): Promise<SocketUnit | null> {
  const { hostRoot, runRoot, etcRoot } = roots;
  const place = hostRoot === "/" ? realpathSync(path) : `/${relative(hostRoot, path)}`;
  const folders = [
    join(etcRoot, "systemd/system"),
    ...["system", "transient", "generator"].map((name) => join(runRoot, "systemd", name)),
    ...["usr/local/lib", "usr/lib", "lib"].map((name) => join(hostRoot, name, "systemd/system")),
  ].map((folder) => followLinks(hostRoot, folder));
  const list = async (folder: string, ending: string): Promise<readonly string[]> => {
    const names = await orProblem(listKernelFolder(folder, signal));
    return names instanceof ProbeError || names === null ? [] : names.filter((name) => name.endsWith(ending));
  };
  // A unit hides those of its name in later folders. Its additions count from all of them.
  const files = new Map<string, string>();
  for (const folder of folders.toReversed())
    for (const name of await list(folder, ".socket")) files.set(name, join(folder, name));
  for (const [name, file] of files) {
    const parts = [file];
    for (const folder of folders.map((each) => join(each, `${name}.d`)))
      parts.push(...(await list(folder, ".conf")).map((part) => join(folder, part)));
    const texts = await Promise.all(parts.map((part) => readIfPossible(followLinks(hostRoot, part), signal)));
    const unit = parseSocketUnit(name, texts.join("\n"));
    if (unit.paths.includes(place)) return unit;
  }
  return null;
}
