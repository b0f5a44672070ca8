// core: pure

/** What makes pods, the outer ones first: a JobSet and an MPIJob make Jobs. */
const usualLabels = [
  "jobset.sigs.k8s.io/jobset-name",
  "training.kubeflow.org/job-name",
  "ray.io/cluster",
  "volcano.sh/job-name",
  "batch.kubernetes.io/job-name",
  "job-name",
  "kueue.x-k8s.io/pod-group-name",
];

/** The job that a pod's labels name. Null for a standalone pod. */
export function podJobName(labels: ReadonlyMap<string, string>, ownLabels: readonly string[]): string | null {
  const first = (names: readonly string[]): string | undefined =>
    names.map((name) => labels.get(name)).find(Boolean);
  // Each group of a LeaderWorkerSet is an independent replica. It gets the name of its leader pod.
  const group = ["name", "group-index"].map((key) => labels.get(`leaderworkerset.sigs.k8s.io/${key}`));
  return first(ownLabels) ?? (group.every(Boolean) ? group.join("-") : first(usualLabels)) ?? null;
}

export function podJobId(namespace: string, jobName: string): string {
  return `${namespace}/${jobName}`.slice(0, 150);
}

/** Each pod has such an address of its own. */
const ownAddress = /^(?:localhost|127\.[\d.]+|::1?|0\.0\.0\.0):\d+$/;

/** The first `MASTER_ADDR:MASTER_PORT` that can name a job of several pods. */
export function rendezvousName(addresses: readonly string[]): string | null {
  // People copy the name into their shell.
  const isShared = (address: string): boolean => /^[\w.:-]+$/.test(address) && !ownAddress.test(address);
  // MASTER_ADDR may have an IPv6 address with or without brackets.
  return addresses.map((address) => address.replace(/^\[(.*)\]/, "$1")).find(isShared) ?? null;
}
