import { tokenFlaw } from "@ringrift/protocol/internal";
import type { ConfigEntry } from "./config.ts";
import type { ConfigProblem } from "./config-error.ts";
import { type Entries, problemOf } from "./entry-problem.ts";
import type { Machine } from "./machine.ts";
import type { ProgramId } from "./setting.ts";

const proofKeys = ["proxySecretFile", "proxyCertFile"];
const memberKeys = ["proxyViewers", "proxyOperators", "proxyAdmins"];
const tlsKeys = ["meshTlsCertFile", "tlsCertFile", "tlsCaKeyFile"];

/** Contradictions between the authentication settings. */
export function accessProblems(program: ProgramId, byKey: Entries): ConfigProblem[] {
  if (program !== "health-server") return [];
  const given = (keys: readonly string[]): ConfigEntry[] =>
    keys.flatMap((key) => byKey.get(key) ?? []).filter(({ value }) => value !== null && value !== "false");
  const requires = (keys: readonly string[], anyOf: readonly string[], what: string): ConfigProblem[] =>
    anyOf.every((key) => byKey.get(key)?.value === null)
      ? given(keys).map((entry) => problemOf(entry, `requires ${what}`))
      : [];
  return [
    ...requires(["tokenToRead"], ["apiTokenFile"], "an API token: set RINGRIFT_API_TOKEN_FILE"),
    ...requires(memberKeys, proofKeys, "RINGRIFT_PROXY_SECRET_FILE or RINGRIFT_PROXY_CERT_FILE"),
    ...requires(
      proofKeys,
      memberKeys,
      "RINGRIFT_PROXY_VIEWERS, RINGRIFT_PROXY_OPERATORS or RINGRIFT_PROXY_ADMINS",
    ),
    ...requires(["proxyCertFile"], tlsKeys, "TLS on this server: see `ringrift manual tls`"),
    ...given(memberKeys).flatMap((entry) =>
      [entry.value]
        .flat()
        .map(String)
        .filter((member) => !/^(?:user|group):[^\s*][^*]*$/.test(member))
        .map((value) => ({
          ...problemOf(entry, "expected user:NAME or group:NAME, without wildcards"),
          value,
        })),
    ),
  ];
}

/** An unusable token is a problem. A weak one is a warning, because it works. */
export function judgeToken(
  entry: ConfigEntry,
  path: string,
  machine: Machine,
): { readonly problems: readonly ConfigProblem[]; readonly warnings: readonly string[] } {
  const { key } = entry.setting;
  const flaw = ["apiTokenFile", "viewerTokenFile"].includes(key) ? tokenFlaw(machine.readFile(path)) : null;
  return {
    problems: flaw?.isUsable === false ? [problemOf(entry, flaw.problem)] : [],
    warnings: flaw?.isUsable === true ? [`${key} (from ${entry.source}): ${path} ${flaw.problem}`] : [],
  };
}
