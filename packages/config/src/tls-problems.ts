import type { ConfigEntry } from "./config.ts";
import type { ConfigProblem } from "./config-error.ts";
import { type Entries, givenTogether, problemOf } from "./entry-problem.ts";
import type { ProgramId } from "./setting.ts";

/** Invalid combinations of the TLS settings. */
export function tlsProblems(program: ProgramId, byKey: Entries): ConfigProblem[] {
  const entries = (...keys: readonly string[]): ConfigEntry[] => keys.flatMap((key) => byKey.get(key) ?? []);
  const mutual = entries("meshTlsCertFile", "meshTlsKeyFile");
  // The CLI may present a certificate to a server that the system's CAs validate.
  const needsCa = program !== "cli" && mutual.some(({ value }) => value !== null);
  const files = needsCa ? [...mutual, ...entries("meshTlsCaFile")] : mutual;
  return [
    ...givenTogether(files),
    ...(needsCa ? plainServers(files, byKey.get("servers")) : []),
    ...givenTogether(entries("tlsCertFile", "tlsKeyFile")),
    ...givenTogether(entries("agentTlsCertFile", "agentTlsKeyFile")),
    ...sourceProblems(byKey),
    ...nameProblems(byKey),
  ];
}

/** A server with TLS has exactly one source for its certificate. */
function sourceProblems(byKey: Entries): ConfigProblem[] {
  const keys = ["meshTlsCertFile", "tlsCertFile", "tlsCaKeyFile"];
  const [source, second] = keys.flatMap((key) => byKey.get(key) ?? []).filter(({ value }) => value !== null);
  const ca = byKey.get("meshTlsCaFile");
  if (source !== undefined && second !== undefined)
    return [
      { ...problemOf(second, `cannot be combined with ${source.setting.env}: remove one`), value: null },
    ];
  if (source?.setting.key === "tlsCaKeyFile" && ca !== undefined) return givenTogether([source, ca]);
  if (ca?.value == null || !keys.every((key) => byKey.get(key)?.value === null)) return [];
  const problem =
    "enables TLS, but this server has no certificate: set RINGRIFT_TLS_CA_KEY_FILE, or RINGRIFT_TLS_CERT_FILE and RINGRIFT_TLS_KEY_FILE";
  return [problemOf(ca, problem)];
}

function nameProblems(byKey: Entries): ConfigProblem[] {
  const names = byKey.get("tlsNames");
  if (names === undefined || !Array.isArray(names.value)) return [];
  if (byKey.get("tlsCaKeyFile")?.value === null)
    return [
      problemOf(names, "applies only to generated certificates: set RINGRIFT_TLS_CA_KEY_FILE, or remove it"),
    ];
  const problem = "invalid name; expected a hostname or IP address without a scheme or port";
  return names.value
    .filter((name) => !/^[\w-]+(\.[\w-]+)*$/.test(name) && !URL.canParse(`https://[${name}]`))
    .map((value) => ({ ...problemOf(names, problem), value }));
}

/** With mutual TLS, the addresses of the servers must be wss://. */
function plainServers(tls: readonly ConfigEntry[], servers: ConfigEntry | undefined): ConfigProblem[] {
  if (servers === undefined || tls.length === 0 || tls.some(({ value }) => value === null)) return [];
  const plain = Array.isArray(servers.value) ? servers.value.find((url) => /(^|=)ws:/i.test(url)) : undefined;
  if (plain === undefined) return [];
  return [{ ...problemOf(servers, "must be a wss:// address when mutual TLS is enabled"), value: plain }];
}
