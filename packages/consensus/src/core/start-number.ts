/**
 * The number of this start of a node. For other nodes the start with the highest number is alive, and all earlier ones are over.
 * The first guess is the time. Where an earlier start had a higher number, because the clock was or is wrong, a server names it
 * and this start takes the next one.
 */
export class StartNumber {
  #value: number;
  #isFinal = false;

  /** @param wallMs milliseconds since 1970 */
  constructor(wallMs: number) {
    this.#value = Math.max(1, Math.floor(wallMs));
  }

  get value(): number {
    return this.#value;
  }

  /**
   * A connection that had lasted has ended. Another process may take this node's place from now on, as when a machine was
   * frozen and replaced, and must not be pushed out when this one wakes up.
   */
  keep(): void {
    this.#isFinal = true;
  }

  /** A server refused the number `shown`, because it knows a start with the number `newest`. */
  exceed(shown: number, newest: number): void {
    // Several servers refuse the same number, and one answer is enough.
    if (this.#isFinal || shown !== this.#value || newest >= Number.MAX_SAFE_INTEGER) return;
    this.#value = newest + 1;
  }
}
