import { accessProblems } from "./check-access.ts";
import type { ConfigEntry } from "./config.ts";
import type { ConfigProblem } from "./config-error.ts";
import { type Entries, givenTogether, problemOf } from "./entry-problem.ts";
import { isLoopback } from "./parse-value.ts";
import type { ProgramId } from "./setting.ts";
import { tlsProblems } from "./tls-problems.ts";

/** Pairs of settings where the first must be below the second, or may equal it. */
const ordered: readonly { readonly low: string; readonly high: string; readonly strict: boolean }[] = [
  { low: "errorRateWarning", high: "errorRateThreshold", strict: false },
  { low: "scoreUnhealthy", high: "scoreDegraded", strict: true },
  { low: "scoreDegraded", high: "scoreHealthy", strict: true },
  { low: "pauseScore", high: "resumeScore", strict: false },
  { low: "credentialCritical", high: "credentialWarning", strict: false },
  { low: "nodeUnhealthyFailures", high: "nodeEvictedFailures", strict: true },
];

/** What is wrong with values that are each acceptable alone. Entries that have a problem already must be left out. */
export function checkTogether(program: ProgramId, entries: readonly ConfigEntry[]): ConfigProblem[] {
  const byKey = new Map(entries.map((entry) => [entry.setting.key, entry]));
  return [
    ...orderProblems(byKey),
    ...openHost(byKey),
    ...tlsProblems(program, byKey),
    ...accessProblems(program, byKey),
    ...electorProblems(byKey),
  ];
}

function orderProblems(byKey: Entries): ConfigProblem[] {
  return ordered.flatMap(({ low, high, strict }) => {
    const lower = byKey.get(low);
    const higher = byKey.get(high);
    if (typeof lower?.value !== "number" || typeof higher?.value !== "number") return [];
    if (strict ? lower.value < higher.value : lower.value <= higher.value) return [];
    const relation = strict ? "must be less than" : "must not exceed";
    return [problemOf(lower, `${relation} ${high}, which is ${higher.value} (from ${higher.source})`)];
  });
}

function openHost(byKey: Entries): ConfigProblem[] {
  const host = byKey.get("healthServerHost");
  const isOpen = ["meshKeyFile", "meshTlsCertFile", "meshTlsKeyFile"].every(
    (key) => byKey.get(key)?.value === null,
  );
  if (typeof host?.value !== "string" || isLoopback(host.value) || !isOpen) return [];
  const problem =
    "is not a loopback address, so other hosts could join the mesh: set RINGRIFT_MESH_KEY_FILE, or listen on 127.0.0.1";
  return [problemOf(host, problem)];
}

function electorProblems(byKey: Entries): ConfigProblem[] {
  const elector = byKey.get("elector");
  if (typeof elector?.value !== "string") return [];
  const problems: ConfigProblem[] = [];
  const servers = byKey.get("servers")?.value;
  if (elector.value === "standalone" && Array.isArray(servers) && servers.length > 1) {
    const problem = `cannot be used with ${servers.length} servers because each would become leader: use mesh, or configure a single server`;
    problems.push(problemOf(elector, problem));
  }
  const endpoints = byKey.get("etcdEndpoints");
  if (elector.value === "etcd") {
    if (endpoints?.value === null) problems.push(problemOf(elector, "requires RINGRIFT_ETCD_ENDPOINTS"));
    return [...problems, ...etcdProblems(byKey)];
  }
  const problem = `is set, but the elector is ${elector.value} (from ${elector.source}): set the elector to etcd, or remove this setting`;
  const given = ["etcdEndpoints", "etcdUsername", "etcdCaFile", "etcdCertFile"].flatMap(
    (key) => byKey.get(key) ?? [],
  );
  for (const entry of given) if (entry.value !== null) problems.push(problemOf(entry, problem));
  return problems;
}

/** User and password belong together, and so do certificate and key. They are sent over TLS only. */
function etcdProblems(byKey: Entries): ConfigProblem[] {
  const user = ["etcdUsername", "etcdPasswordFile"].flatMap((key) => byKey.get(key) ?? []);
  const certificate = ["etcdCertFile", "etcdKeyFile"].flatMap((key) => byKey.get(key) ?? []);
  const problems = [...givenTogether(user), ...givenTogether(certificate)];
  const endpoints = byKey.get("etcdEndpoints");
  const list = Array.isArray(endpoints?.value) ? endpoints.value : [];
  const plain = list.find((url) => url.startsWith("http:"));
  const open = list.find((url) => url.startsWith("http:") && !isLoopback(new URL(url).hostname));
  const ca = byKey.get("etcdCaFile");
  if (endpoints === undefined) return problems;
  if (open !== undefined && byKey.get("etcdPasswordFile")?.value != null) {
    const problem = "would send the etcd password unencrypted: use https://";
    problems.push({ ...problemOf(endpoints, problem), value: open });
  }
  if (plain !== undefined && [ca, ...certificate].some((entry) => entry?.value != null)) {
    const problem = "does not use TLS, but a CA or client certificate for etcd is set: use https://";
    problems.push({ ...problemOf(endpoints, problem), value: plain });
  }
  return problems;
}
