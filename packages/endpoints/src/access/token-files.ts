import { readFileSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { tokenFlaw } from "@ringrift/protocol/internal";
import { fileToken, type TokenCredential } from "./policy.ts";

interface TokenPaths {
  readonly apiTokenFile: string | null;
  readonly viewerTokenFile: string | null;
}

/** The tokens of a server or agent that are configured as files. */
export class TokenFiles {
  readonly #paths: TokenPaths;
  readonly #warn: (text: string) => void;
  #admin: string | null = null;
  #viewer: string | null = null;
  #tokens: readonly TokenCredential[] = [];

  constructor(paths: TokenPaths, warn: (text: string) => void) {
    this.#paths = paths;
    this.#warn = warn;
    this.reload();
  }

  readonly apiToken = (): string | null => this.#admin;
  readonly tokens = (): readonly TokenCredential[] => this.#tokens;

  /** @throws if a file has become unreadable or unusable. The previous tokens then stay valid. */
  reload(): void {
    const { apiTokenFile, viewerTokenFile } = this.#paths;
    [this.#admin, this.#viewer] = [
      this.#read(apiTokenFile, this.#admin),
      this.#read(viewerTokenFile, this.#viewer),
    ];
    // If both files hold the same token, it is read-only.
    this.#tokens = [...fileToken("viewer", this.#viewer), ...fileToken("admin", this.#admin)];
  }

  #read(path: string | null, previous: string | null): string | null {
    if (path === null) return null;
    const token = readFileSync(path, "utf8").trim();
    const flaw = token === previous ? null : tokenFlaw(token);
    if (flaw === null) return token;
    const message = `Token file ${path} ${flaw.problem}`;
    // Monitoring must start even if nobody can sign in.
    if (!flaw.isUsable && previous !== null) throw new RingRiftError(message, { code: "TOKEN_INVALID" });
    this.#warn(message);
    return token;
  }
}
