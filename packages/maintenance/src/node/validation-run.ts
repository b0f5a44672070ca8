import { once } from "node:events";
import { errorText, RingRiftError } from "@ringrift/protocol";
import type {
  MaintenanceOrder,
  PeerBandwidth,
  Validation,
  ValidationResult,
} from "@ringrift/protocol/internal";
import { comparedResult, untestedResult, withClusterFaults } from "./final-result.ts";
import type { MaintenancePorts } from "./maintenance-record.ts";

/** Only the leader sees an undrain, so tests must not continue without it. */
const leaseSeconds = 120;

export type ValidationOrder = Extract<MaintenanceOrder, { type: "validate" }>;

/** One validation on an agent, from its first test to the stored result. */
export class ValidationRun {
  readonly id: string;
  /** Resolves when the result has been reported. */
  readonly finished: Promise<void>;
  readonly #ports: MaintenancePorts;
  readonly #abort = new AbortController();
  readonly #peers = Promise.withResolvers<PeerBandwidth | null>();
  #renewedAt: number;
  #isLeaseExpired = false;

  /** @param admission Rejects if the tests must not start. */
  constructor(
    { request, clusterFaults = [] }: ValidationOrder,
    ports: MaintenancePorts,
    admission: Promise<void>,
  ) {
    this.id = request.id;
    this.#ports = ports;
    this.#renewedAt = ports.nowSeconds();
    const started = {
      ...request,
      bootId: ports.bootId,
      startedAt: ports.wallSeconds(),
      finishedAt: null,
      result: null,
    };
    this.finished = this.#test(started, admission)
      .catch(resultOfError)
      .then((result) => (this.#isLeaseExpired ? retryable(result) : result))
      .then((result) => finishValidation(started, withClusterFaults(result, clusterFaults), ports));
  }

  renew(): void {
    this.#renewedAt = this.#ports.nowSeconds();
  }

  compare(peers: PeerBandwidth | null): void {
    this.#peers.resolve(peers);
  }

  abort(reason: string): void {
    this.#abort.abort(reason);
    this.#peers.resolve(null);
  }

  tick(): void {
    if (this.#abort.signal.aborted || this.#ports.nowSeconds() - this.#renewedAt < leaseSeconds) return;
    this.#isLeaseExpired = true;
    this.abort(`The leader or the scheduler was unreachable for ${leaseSeconds} s.`);
  }

  async #test(started: Validation, admission: Promise<void>): Promise<ValidationResult> {
    const { host, update } = this.#ports;
    const { signal } = this.#abort;
    void update({ validation: started });
    try {
      await Promise.race([admission, once(signal, "abort")]);
    } catch (error) {
      return retryable(resultOfError(error));
    }
    if (signal.aborted) return untestedResult(`Aborted. ${signal.reason}`);
    const result = await host.validate(
      (progress) => void update({ validation: { ...started, progress } }),
      signal,
    );
    // A failure is stored at once, so that a restart cannot lose it.
    if (result.bandwidth === undefined || result.outcome === "failed") return result;
    void update({ validation: { ...started, comparing: result.bandwidth } });
    const peers = await this.#peers.promise;
    if (!signal.aborted || result.outcome !== "passed") return comparedResult(result, peers);
    const { tests, gpus, bandwidth } = result;
    return {
      ...untestedResult(`Aborted before the bandwidth comparison. ${signal.reason}`),
      tests,
      gpus,
      bandwidth,
    };
  }
}

function resultOfError(error: unknown): ValidationResult {
  const known = error instanceof RingRiftError ? error : undefined;
  const result = untestedResult(errorText(error), known?.nextStep);
  return known?.code === "WORKER_UNAVAILABLE" ? retryable(result) : result;
}

function retryable(result: ValidationResult): ValidationResult {
  return result.outcome === "could_not_test" ? { ...result, mayRetry: true } : result;
}

export function finishValidation(
  { progress: _, comparing: __, ...started }: Validation,
  result: ValidationResult,
  { update, wallSeconds, onFinished }: MaintenancePorts,
): void {
  const validation = { ...started, finishedAt: wallSeconds(), result };
  const change = { passed: { failure: undefined }, failed: { failure: result.summary }, could_not_test: {} };
  void update({ validation, ...change[result.outcome] });
  onFinished(validation);
}
