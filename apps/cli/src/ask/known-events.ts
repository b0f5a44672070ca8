// core: pure

/** More than the events of a minute, by which a reader goes back when it moves to another server. */
const leastKnown = 50_000;

/** The identities of the events that a reader had last, so that it shows none twice. */
export class KnownEvents {
  readonly #least: number;
  #newer = new Set<string>();
  #older = new Set<string>();

  /** @param least So many events are known for certain; those before twice as many are forgotten. */
  constructor(least: number = leastKnown) {
    this.#least = least;
  }

  /** Notes an event. False for one that the reader had before. */
  add({ source, id }: { readonly source: string; readonly id: string }): boolean {
    const key = `${source} ${id}`;
    if (this.#newer.has(key) || this.#older.has(key)) return false;
    if (this.#newer.size >= this.#least) {
      this.#older = this.#newer;
      this.#newer = new Set();
    }
    this.#newer.add(key);
    return true;
  }
}
