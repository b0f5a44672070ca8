import type { NodeHealth, OpenFault } from "@ringrift/protocol";
import { down, fault, heard, unheard } from "./alerts.test.kit.ts";

/** One fault as it really is, whether anybody sees it or not. */
export interface Trouble {
  readonly template: OpenFault;
  isThere: boolean;
  ageSeconds: number;
  changeIn: number;
  /** How long ago the servers saw its end. */
  goneSeconds: number;
  /** Of its alert. */
  id: string | null;
}

export interface Host {
  readonly name: string;
  mode: "heard" | "unheard" | "down";
  changeIn: number;
  silentSeconds: number;
  readonly troubles: readonly Trouble[];
}

/** A few hosts with faults that come and go, and that are not always heard. Every number follows from the seed. */
export class RandomHosts {
  readonly hosts: readonly Host[];
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
    this.hosts = [1, 2, 3, 4].map((number) => this.#host(`gpu-${number}`));
  }

  /** One second later. */
  live(isQuiet: boolean): void {
    const isPowerCut = !isQuiet && this.random() < 0.002;
    for (const host of this.hosts) {
      this.#liveHost(host, isQuiet);
      if (isPowerCut && host.mode === "heard") {
        host.mode = "down";
        host.changeIn = this.#upTo(20, 900);
      }
      for (const trouble of host.troubles) this.#liveTrouble(trouble, host.mode === "heard", isQuiet);
    }
  }

  /** What the servers know of them. */
  seen(): readonly NodeHealth[] {
    return this.hosts.map(({ name, mode, silentSeconds, troubles }) => {
      if (mode === "unheard") return unheard(name);
      if (mode === "down") return down(name, silentSeconds);
      const present = troubles.filter(({ isThere }) => isThere);
      return heard(
        name,
        present.map(({ template, ageSeconds }) => ({ ...template, ageSeconds })),
      );
    });
  }

  /** From 0 up to 1. */
  random(): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#state / 2 ** 32;
  }

  /** A whole number from 1 up to one of the choices. */
  #upTo(...choices: readonly number[]): number {
    const limit = choices[Math.floor(this.random() * choices.length)] ?? 1;
    return 1 + Math.floor(this.random() * limit);
  }

  #host(name: string): Host {
    const templates = [fault("gpu_lost", { subject: "gpu:1" }), fault("port_down", { subject: "port:1" })];
    const rest = { isThere: false, ageSeconds: 0, goneSeconds: 0, id: null };
    const troubles = templates.map((template) => ({ ...rest, template, changeIn: this.#upTo(300) }));
    return { name, mode: "heard", changeIn: this.#upTo(900), silentSeconds: 0, troubles };
  }

  #liveHost(host: Host, isQuiet: boolean): void {
    host.changeIn -= 1;
    host.silentSeconds = host.mode === "heard" ? 0 : host.silentSeconds + 1;
    if (isQuiet) host.mode = "heard";
    if (isQuiet || host.changeIn > 0) return;
    host.mode = host.mode !== "heard" ? "heard" : this.#upTo(2) === 1 ? "unheard" : "down";
    host.changeIn = this.#upTo(20, 900);
  }

  #liveTrouble(trouble: Trouble, isHeard: boolean, isQuiet: boolean): void {
    trouble.changeIn -= 1;
    if (isQuiet) trouble.isThere = false;
    else if (trouble.changeIn === 0) {
      trouble.isThere = !trouble.isThere;
      trouble.changeIn = this.#upTo(8, 8, 100, 1200);
      if (trouble.isThere) trouble.ageSeconds = -1;
    }
    trouble.ageSeconds += 1;
    if (isHeard && trouble.isThere) trouble.goneSeconds = 0;
    else if (isHeard || trouble.goneSeconds > 0) trouble.goneSeconds += 1;
    // Ten minutes after the end it may be another alert.
    if (trouble.goneSeconds > 598) trouble.id = null;
  }
}
