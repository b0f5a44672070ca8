import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { callerIn } from "./socket-owner.ts";

/** Rows can be missed while the kernel's list changes. */
const tries = 3;

type Ends = Pick<Socket, "remoteAddress" | "remotePort" | "localAddress" | "localPort">;

/** Number of the user who made a connection that comes from this host; null where the kernel does not say it. */
export async function callingUser(socket: Ends): Promise<number | null> {
  // Only Linux tells it here. Elsewhere people try the programs on their own computer.
  if (process.platform !== "linux") return process.geteuid?.() ?? 0;
  const {
    remoteAddress: from = "",
    remotePort: fromPort = 0,
    localAddress: to = "",
    localPort: toPort = 0,
  } = socket;
  for (let attempt = 0; attempt < tries; attempt += 1) {
    const tables = await Promise.all(
      ["tcp", "tcp6"].map((name) => readFile(`/proc/net/${name}`, "latin1").catch(() => "")),
    );
    const user = callerIn(tables, { from, fromPort, to, toPort });
    if (user !== null) return user;
  }
  return null;
}
