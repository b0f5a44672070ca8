// core: pure
import { type Finding, finding } from "./finding.ts";

export interface ServerSecurity {
  readonly isEncrypted: boolean;
  /** It returned cluster data without a token. */
  readonly isReadable: boolean;
}

/** What the responding servers leave unprotected. At most a warning, so it never affects the exit code. */
export function securityFindings(servers: readonly ServerSecurity[]): readonly Finding[] {
  if (servers.length === 0) return [];
  const open = [
    ...(servers.every(({ isEncrypted }) => isEncrypted) ? [] : ["traffic is not encrypted"]),
    ...(servers.some(({ isReadable }) => isReadable) ? ["reading requires no token"] : []),
  ];
  return [
    open.length === 0
      ? finding("security", "ok", "traffic is encrypted, and reading requires a token")
      : finding("security", "warning", `${open.join(", and ")}; on a server, run: sudo ringrift up --secure`),
  ];
}
