// core: pure

export interface NodeFailures {
  readonly node: string;
  /** Ended jobs that ran on the node, and those of them that failed there first. */
  readonly jobs: number;
  readonly failures: number;
  /** The total run time of these jobs. Long jobs fail more often. */
  readonly jobSeconds?: number;
  /** The sum of 1 / node count over these jobs. A single-node job can only fail first on its one node. */
  readonly jobShares?: number;
}

export interface Offender extends Pick<NodeFailures, "node" | "jobs" | "failures"> {
  readonly peerJobs: number;
  readonly peerFailures: number;
  /** Such as `5 of 7 jobs failed here, 1 of 20 elsewhere`. */
  readonly evidence: string;
}

const minFailures = 3;
/** With very many jobs, a trivial difference would be significant. */
const minRateRatio = 2;
const falseDiscoveryRate = 0.05;
const exposures = ["jobs", "jobSeconds", "jobShares"] as const;

/**
 * The nodes on which jobs fail first significantly more often than on all others, strongest evidence first.
 * It uses Fisher's exact test (one-sided), and the Benjamini-Hochberg correction for the number of nodes.
 */
export function findRepeatOffenders(nodes: readonly NodeFailures[]): Offender[] {
  const tested = nodes.filter(({ jobs }) => jobs > 0);
  const sum = (name: Exclude<keyof NodeFailures, "node">): number =>
    tested.reduce((total, node) => total + (node[name] ?? 0), 0);
  const totals = {
    jobs: sum("jobs"),
    failures: sum("failures"),
    jobSeconds: sum("jobSeconds"),
    jobShares: sum("jobShares"),
  };
  const ranked = tested
    .filter(({ failures }) => failures >= minFailures)
    .map((own) => {
      const peerFailures = totals.failures - own.failures;
      // The peers' work in units of this node's jobs, by the measure that is most favorable to it.
      const ratio = Math.min(...exposures.flatMap((name) => (own[name] ? totals[name] / own[name] - 1 : [])));
      const comparableJobs = Math.max(peerFailures, Math.round(own.jobs * ratio));
      const isElevated = own.failures * comparableJobs >= minRateRatio * peerFailures * own.jobs;
      return { own, peerFailures, p: isElevated ? fisherTail(own, peerFailures, comparableJobs) : 1 };
    })
    .sort((a, b) => a.p - b.p);
  const last = ranked.findLastIndex(
    ({ p }, index) => p <= (falseDiscoveryRate * (index + 1)) / tested.length,
  );
  return ranked.slice(0, last + 1).map(({ own: { node, jobs, failures }, peerFailures }) => {
    const peerJobs = totals.jobs - jobs;
    const [a, b, c, d] = [failures, jobs, peerFailures, peerJobs].map((count) =>
      count.toLocaleString("en-US"),
    );
    return {
      node,
      jobs,
      failures,
      peerJobs,
      peerFailures,
      evidence: `${a} of ${b} jobs failed here, ${c} of ${d} elsewhere`,
    };
  });
}

/** The probability that at least this many of all failures fall on the node by chance. */
function fisherTail({ jobs, failures }: NodeFailures, peerFailures: number, peerJobs: number): number {
  const failed = failures + peerFailures;
  const passed = jobs + peerJobs - failed;
  let term = Math.exp(
    logChoose(failed, failures) + logChoose(passed, jobs - failures) - logChoose(jobs + peerJobs, jobs),
  );
  let tail = 0;
  for (let count = failures; term > 0; count += 1) {
    tail += term;
    term *= ((failed - count) * (jobs - count)) / ((count + 1) * (passed - jobs + count + 1));
  }
  return tail;
}

function logChoose(n: number, k: number): number {
  let sum = 0;
  for (let index = 1; index <= k; index += 1) sum += Math.log((n - k + index) / index);
  return sum;
}
