import { join } from "node:path";
import { type ElectorKind, type Epoch, generationAtLeast, kindOf } from "@ringrift/consensus/internal";
import { pathExists } from "@ringrift/files";
import { type OnDamage, openChecksumFile, peekChecksumFile } from "./checksum-file.ts";
import { isCount } from "./vote-file.ts";

/**
 * This server's generation of leadership, kept in its data directory: it rises when the server is started with another
 * back end, and when other servers or the back end have a higher one.
 */
export class Generation {
  #kind: ElectorKind;
  readonly #write: (value: number, term: number) => void;
  #value: number;
  #term: number;
  #overtakenBy = 0;

  constructor(kind: ElectorKind, kept: Kept, write: (value: number, term: number) => void) {
    this.#kind = kind;
    this.#write = write;
    this.#value = generationAtLeast(kept.generation, kind);
    this.#term = this.#value === kept.generation ? kept.term : 0;
    // Saved before it is used: a generation that was used must never be lost.
    if (this.#value !== kept.generation) write(this.#value, this.#term);
  }

  get value(): number {
    return this.#value;
  }

  get kind(): ElectorKind {
    return this.#kind;
  }

  /** Goes on in the next generation of this back end, as when one server becomes several. @throws when the disk refuses */
  moveTo(kind: ElectorKind): void {
    this.#kind = kind;
    this.raise(this.#value);
  }

  /** The highest term that `noteTerm` was given in this generation. */
  get term(): number {
    return this.#term;
  }

  /** The back end that other servers have moved on to; this one must lead no more. Null while there is none. */
  get overtakenBy(): ElectorKind | null {
    return this.#overtakenBy > this.#value ? kindOf(this.#overtakenBy) : null;
  }

  /** Notes a generation of another server or of the back end. Returns whether something changed. @throws when the disk refuses */
  hear(generation: number): boolean {
    if (generation <= Math.max(this.#value, this.#overtakenBy)) return false;
    if (kindOf(generation) === this.#kind) this.raise(generation);
    else this.#overtakenBy = generation;
    return true;
  }

  /** Begins the first generation of this back end that is not below `floor`. @throws when the disk refuses */
  raise(floor: number): void {
    const next = generationAtLeast(Math.max(floor, this.#value), this.#kind);
    if (next === this.#value) return;
    this.#write(next, 0);
    this.#value = next;
    this.#term = 0;
  }

  /** Writes it again, which shows whether the disk takes it. @throws when the disk refuses */
  save(): void {
    this.#write(this.#value, this.#term);
  }

  /** Saves the highest term, for back ends that might lose their own history. @throws when the disk refuses */
  noteTerm(term: number): void {
    if (term <= this.#term) return;
    this.#write(this.#value, term);
    this.#term = term;
  }
}

interface Kept {
  readonly generation: number;
  readonly term: number;
}

/** A missing or damaged file is a first start: other servers then name the generation of the cluster. @throws when the disk refuses */
export function openGeneration(
  dataDir: string,
  kind: ElectorKind,
  onDamage: OnDamage = () => undefined,
): Generation {
  const file = openChecksumFile(join(dataDir, "generation.json"), asKept, onDamage, "generation");
  return new Generation(kind, file.read() ?? { generation: 0, term: 0 }, (value, highest) =>
    file.write({ format: 1, generation: value, term: highest }),
  );
}

/** The back end of the last start; null if there was none. @throws if it is unreadable */
export function keptKind(dataDir: string): ElectorKind | null {
  const kept = peekChecksumFile(join(dataDir, "generation.json"), asKept);
  // The first generation is not written.
  if (kept === null) return pathExists(join(dataDir, "voters.json")) ? "standalone" : null;
  return kindOf(kept.generation);
}

/** The epoch on disk; 0.0 if there is none. @throws if it is unreadable */
export function keptEpoch(dataDir: string): Epoch {
  return peekChecksumFile(join(dataDir, "generation.json"), asKept) ?? { generation: 0, term: 0 };
}

function asKept({ format, generation, term }: Readonly<Record<string, unknown>>): Kept | null {
  return format === 1 && isCount(generation) && isCount(term) ? { generation, term } : null;
}
