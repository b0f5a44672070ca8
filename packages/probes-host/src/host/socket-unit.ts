// core: pure

/** What a socket unit says: at which paths systemd listens, and which service it starts at the first connection. */
export interface SocketUnit {
  readonly name: string;
  readonly paths: readonly string[];
  readonly service: string;
}

/** @param name The unit, such as `docker.socket`. */
export function parseSocketUnit(name: string, text: string): SocketUnit {
  const valuesOf = (key: string): string[] =>
    [...text.matchAll(new RegExp(`^\\s*${key}\\s*=[ \\t]*(.*?)\\s*$`, "gm"))].map(([, value = ""]) => value);
  const paths = valuesOf("ListenStream").map((path) => path.replace(/^(?:%t|\/var\/run)\//, "/run/"));
  return {
    name,
    // An empty value takes back those above it.
    paths: paths.slice(paths.lastIndexOf("") + 1),
    service: valuesOf("Service").at(-1) || name.replace(/\.socket$/, ".service"),
  };
}

/** Who stands behind a socket of systemd: its service, or nobody; `taken` where somebody else made the socket, as a service started by hand. */
export type SocketState = "running" | "stopped" | "failed" | "taken";

/** Reads `systemctl show --property=Id,ActiveState,SubState SOCKET SERVICE`; null where it does not tell. */
export function parseSocketState(text: string): SocketState | null {
  const stateOf = (kind: "socket" | "service"): string => {
    const block =
      text.split(/\n\s*\n/).find((lines) => new RegExp(`^Id=.*\\.${kind}$`, "m").test(lines)) ?? "";
    const read = (key: string): string => new RegExp(`^${key}=(.*)$`, "m").exec(block)?.[1] ?? "";
    return `${read("ActiveState")} ${read("SubState")}`;
  };
  const [active, sub] = stateOf("socket").split(" ");
  if (active === "inactive" || active === "failed") return "taken";
  if (sub === "running") return "running";
  if (sub !== "listening") return null;
  return stateOf("service").startsWith("failed") ? "failed" : "stopped";
}
