/** Somebody asked for it, or a fault in the program itself ends it. */
export type StopCause = "asked" | "fault";

export interface ShutdownActions {
  /** Ends the work; called at most once. */
  stop(cause: StopCause): Promise<void>;
  /** Ends at once what must not outlive the process, when it exits before it is stopped. */
  abandon(cause: StopCause): void;
  exit(code: number): void;
  log(level: "info" | "error", message: string, error?: unknown): void;
  /** Calls back after so many milliseconds; must not keep the process alive by itself. */
  after(delayMs: number, callback: () => void): void;
}

/** How long a stop may take before the process ends without it. */
export const stopLimitMs = 10_000;

/** Stops once, whatever asks for it and however often. A second request, as of Ctrl-C, ends the process at once. */
export class Shutdown {
  readonly #actions: ShutdownActions;
  #requested = false;

  constructor(actions: ShutdownActions) {
    this.#actions = actions;
  }

  get requested(): boolean {
    return this.#requested;
  }

  /** A person or a service manager asks: exit 0 when stopped, 1 when that failed or took too long. */
  onSignal(signal: string): void {
    if (this.#requested) {
      // A supervisor may send SIGTERM more than once; only the keyboard means "now".
      if (signal === "SIGINT") this.#abandon(130, "asked");
      return;
    }
    this.#actions.log("info", `${signal} received, stopping`);
    this.#stop(0, "asked");
  }

  /** Something threw where nothing catches: the state is unknown, so stop what can be stopped and exit 1. */
  onFatal(error: unknown, kind: string): void {
    this.#actions.log("error", `${kind}: exiting`, error);
    if (this.#requested) this.#abandon(1, "fault");
    else this.#stop(1, "fault");
  }

  #stop(code: number, cause: StopCause): void {
    this.#requested = true;
    this.#actions.after(stopLimitMs, () => {
      this.#actions.log("error", `shutdown timed out after ${stopLimitMs / 1000} s, forcing exit`);
      this.#abandon(1, cause);
    });
    const stopped = Promise.resolve().then(() => this.#actions.stop(cause));
    stopped.then(
      () => {
        this.#actions.log("info", "stopped");
        this.#actions.exit(code);
      },
      (error: unknown) => {
        this.#actions.log("error", "shutdown failed", error);
        this.#abandon(1, cause);
      },
    );
  }

  #abandon(code: number, cause: StopCause): void {
    this.#actions.abandon(cause);
    this.#actions.exit(code);
  }
}
