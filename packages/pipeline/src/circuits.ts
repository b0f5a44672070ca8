// core: pure
import type { CircuitState, EventOccurrence, ThresholdValues } from "@ringrift/protocol";
import type { CircuitStatus } from "@ringrift/protocol/internal";
import { type Breaker, createBreaker } from "./breaker.ts";
import type { PipelineMemory } from "./stage-memory.ts";

const maxCircuits = 100;

interface Circuit {
  readonly breaker: Breaker;
  critical: boolean;
  last: CircuitState;
}

/** The circuit breakers of this process, 100 at most. */
export class Circuits {
  readonly #thresholds: ThresholdValues;
  readonly #nodeId: string;
  readonly #circuits = new Map<string, Circuit>();

  /**
   * @param nodeId Where the breakers are.
   * @param before The stages at the end of an earlier run. A restart is no success.
   */
  constructor(thresholds: ThresholdValues, nodeId: string, before: PipelineMemory = {}) {
    this.#thresholds = thresholds;
    this.#nodeId = nodeId;
    for (const [name, { failuresInARow = 0, failureAt }] of Object.entries(before))
      for (let left = Math.min(failuresInARow, thresholds.CIRCUIT_OPEN_FAILURES); left > 0; left -= 1)
        this.record(name, false, false, failureAt ?? 0);
  }

  /** Forgets the breakers of stages that are not among these. The value says whether one is critical. */
  keepOnly(critical: ReadonlyMap<string, boolean>): void {
    for (const [name, circuit] of this.#circuits) {
      const isCritical = critical.get(name);
      if (isCritical === undefined) this.#circuits.delete(name);
      else circuit.critical = isCritical;
    }
  }

  /** @returns the events of it */
  record(name: string, ok: boolean, critical: boolean, nowSeconds: number): readonly EventOccurrence[] {
    let circuit = this.#circuits.get(name);
    if (circuit === undefined) {
      if (this.#circuits.size >= maxCircuits) return [];
      circuit = { breaker: createBreaker(this.#thresholds), critical, last: "closed" };
      this.#circuits.set(name, circuit);
    }
    circuit.critical = critical;
    circuit.breaker.record(ok, nowSeconds);
    return this.#transition(name, circuit, nowSeconds, ok ? "a success" : "consecutive failures");
  }

  /** @returns what time alone has changed */
  tick(nowSeconds: number): readonly EventOccurrence[] {
    return [...this.#circuits].flatMap(([name, circuit]) =>
      this.#transition(name, circuit, nowSeconds, "time"),
    );
  }

  statuses(nowSeconds: number): readonly CircuitStatus[] {
    return [...this.#circuits].map(([name, { breaker, critical }]) => ({
      name,
      state: breaker.state(nowSeconds),
      critical,
    }));
  }

  #transition(
    name: string,
    circuit: Circuit,
    nowSeconds: number,
    reason: string,
  ): readonly EventOccurrence[] {
    const state = circuit.breaker.state(nowSeconds);
    if (state === circuit.last) return [];
    circuit.last = state;
    const data = { nodeId: this.#nodeId, circuit: name, state, critical: circuit.critical, reason };
    if (state === "open") return [{ name: "CIRCUIT_OPENED", data }];
    return state === "closed" ? [{ name: "CIRCUIT_CLOSED", data }] : [];
  }
}
