import { once } from "node:events";
import { RingRiftError } from "@ringrift/protocol";
import {
  errorText,
  type FabricStep,
  type MaintenanceOrder,
  type PeerBandwidth,
  type Validation,
  type ValidationResult,
} from "@ringrift/protocol/internal";
import type { FabricLink } from "../host-actions.ts";
import { comparedResult, untestedResult, withClusterFaults } from "./final-result.ts";
import type { MaintenancePorts } from "./maintenance-record.ts";
import { settleFailure } from "./open-failure.ts";

/** Only the leader sees an undrain, so tests must not continue without it. */
const leaseSeconds = 120;

export type ValidationOrder = Extract<MaintenanceOrder, { type: "validate" | "validate_fabric" }>;

/** One validation on an agent, from its first test to the stored result. */
export class ValidationRun {
  readonly id: string;
  /** Resolves when the result has been reported. */
  readonly finished: Promise<void>;
  readonly #ports: MaintenancePorts;
  readonly #abort = new AbortController();
  readonly #peers = Promise.withResolvers<PeerBandwidth | null>();
  #state: Validation;
  #onStep: (step: FabricStep) => void = () => {};
  #renewedAt: number;
  #isLeaseExpired = false;

  /** @param admission Rejects if the tests must not start. */
  constructor(order: ValidationOrder, ports: MaintenancePorts, admission: Promise<void>) {
    const { request } = order;
    const clusterFaults = (order.type === "validate" && order.clusterFaults) || [];
    this.id = request.id;
    this.#ports = ports;
    this.#renewedAt = ports.nowSeconds();
    this.#state = {
      ...request,
      ...(order.type === "validate_fabric" && { fabric: { run: order.run } }),
      bootId: ports.bootId,
      startedAt: ports.wallSeconds(),
      finishedAt: null,
      result: null,
    };
    this.finished = this.#test(admission)
      .catch(resultOfError)
      .then((result) => (this.#isLeaseExpired ? retryable(result) : result))
      .then((result) => finishValidation(this.#state, withClusterFaults(result, clusterFaults), ports));
  }

  renew(): void {
    this.#renewedAt = this.#ports.nowSeconds();
  }

  followStep({ step, progress }: Extract<MaintenanceOrder, { type: "fabric_step" }>): void {
    const { fabric, result } = this.#ports.record().validation ?? {};
    if (result !== null || fabric?.endpoint === undefined) return;
    this.renew();
    // Without its endpoint, the node gets no further steps.
    this.#report(step.role === "finish" ? { fabric: { run: fabric.run, ports: step.ports } } : { progress });
    this.#onStep(step);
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

  #report(change: Partial<Validation>): void {
    this.#state = { ...this.#state, ...change };
    void this.#ports.update({ validation: this.#state });
  }

  #fabricLink(run: string): FabricLink {
    return {
      onStep: (listener) => {
        this.#onStep = listener;
      },
      report: (status) => {
        if (this.#state.fabric?.ports === undefined) this.#report({ fabric: { run, ...status } });
      },
    };
  }

  async #test(admission: Promise<void>): Promise<ValidationResult> {
    const { signal } = this.#abort;
    const { fabric } = this.#state;
    this.#report({});
    try {
      await Promise.race([admission, once(signal, "abort")]);
    } catch (error) {
      return retryable(resultOfError(error));
    }
    if (signal.aborted) return untestedResult(`Aborted. ${signal.reason}`);
    const result = await this.#ports.host.validate(
      // The leader knows the progress of a fabric test.
      (progress) => fabric ?? this.#report({ progress }),
      signal,
      fabric && this.#fabricLink(fabric.run),
    );
    // A failure is stored at once, so that a restart cannot lose it.
    if (result.bandwidth === undefined || result.outcome === "failed") return result;
    this.#report({ progress: undefined, comparing: result.bandwidth });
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
  { progress: _, comparing: __, fabric, ...started }: Validation,
  tested: ValidationResult,
  { record, update, wallSeconds, onFinished }: MaintenancePorts,
): void {
  const { open, result } = settleFailure(record(), { fabric }, tested);
  const validation = { ...started, finishedAt: wallSeconds(), result };
  void update({
    validation: fabric ? { ...validation, fabric: { run: fabric.run, ports: fabric.ports } } : validation,
    ...open,
  });
  onFinished(validation);
}
