import { RingRiftError } from "@ringrift/protocol";

const maxQueries = 32;
/** Most queries need only one turn, and so see a single state of the database. */
const turnMs = 200;
/** Below the timeout of the CLI and the dashboard, so that the user gets the advice. */
const timeoutMs = 25_000;

type Lock<State> = (use: (state: State) => Promise<void>) => Promise<void>;

interface Turn<State> {
  readonly state: State;
  readonly endsAt: number;
  readonly release: () => void;
}

/** Queries take turns holding a lock, so a write waits for at most one turn. */
export class QueryQueue<State> {
  readonly #lock: Lock<State>;
  #lastTurn: Promise<void> = Promise.resolve();
  #queries = 0;

  constructor(lock: Lock<State>) {
    this.#lock = lock;
  }

  /** @param query Awaits `next` before each statement, which is where writes run and cancellation takes effect. */
  async run<Result>(
    query: (next: () => Promise<State>) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    if (this.#queries >= maxQueries) throw unavailable("Too many usage queries are running.");
    const deadline = performance.now() + timeoutMs;
    let turn: Turn<State> | undefined;
    this.#queries += 1;
    try {
      return await query(async () => {
        if (signal?.aborted) throw unavailable("The usage query was canceled.");
        if (performance.now() > deadline)
          throw new RingRiftError(`The usage query is too large to finish within ${timeoutMs / 1000} s.`, {
            code: "USAGE_QUERY_TOO_LARGE",
            nextStep: "Select a shorter period, or group by user instead of by job.",
          });
        if (turn === undefined || performance.now() > turn.endsAt) {
          turn?.release();
          turn = await this.#takeTurn();
        }
        return turn.state;
      });
    } finally {
      turn?.release();
      this.#queries -= 1;
    }
  }

  #takeTurn(): Promise<Turn<State>> {
    return new Promise((resolve, reject) => {
      const hold = (state: State): Promise<void> =>
        new Promise((release) => resolve({ state, release, endsAt: performance.now() + turnMs }));
      this.#lastTurn = this.#lastTurn.then(() => this.#lock(hold)).catch(reject);
    });
  }
}

export function unavailable(message: string): RingRiftError {
  return new RingRiftError(message, { code: "USAGE_UNAVAILABLE", nextStep: "Try again shortly." });
}
