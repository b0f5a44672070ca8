import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type AuditList, auditListSchema, createdTokenSchema } from "@ringrift/protocol/internal";

type Headers = Readonly<Record<string, string>>;

/** Calls one server's API with fixed credentials. */
export class ApiClient {
  readonly url: string;
  readonly headers: Headers;

  /** @param credentials A bearer token, or headers. */
  constructor(url: string, credentials: string | Headers = {}) {
    this.url = url;
    this.headers = typeof credentials === "string" ? { authorization: `Bearer ${credentials}` } : credentials;
  }

  /** The same credentials on another server. Cookie names contain the port. */
  at(url: string): ApiClient {
    const cookie = this.headers.cookie?.replace(/\d+=/, `${new URL(url).port}=`);
    return new ApiClient(url, { ...this.headers, ...(cookie === undefined ? {} : { cookie }) });
  }

  /** @param request Such as `GET /status`. */
  call(request: string, body?: object, headers: Headers = {}): Promise<Response> {
    const [method = "", path = ""] = request.split(" ");
    return fetch(this.url + path, {
      method,
      headers: { ...this.headers, ...headers },
      body: JSON.stringify(body),
    });
  }

  async status(request: string, body?: object): Promise<number> {
    const response = await this.call(request, body);
    await response.body?.cancel();
    return response.status;
  }

  async createToken(name: string, role: string, expiresInSeconds?: number): Promise<string> {
    const response = await this.call("POST /v1/tokens", { name, role, expiresInSeconds });
    if (!response.ok) throw new Error(await response.text());
    return createdTokenSchema.parse(await response.json()).token;
  }

  async signIn(token: string): Promise<ApiClient> {
    const response = await this.call("POST /v1/session", { token });
    if (!response.ok) throw new Error(await response.text());
    return new ApiClient(this.url, { cookie: response.headers.get("set-cookie")?.split(";")[0] ?? "" });
  }

  async audit(query: string = ""): Promise<AuditList> {
    return auditListSchema.parse(await (await this.call(`GET /v1/audit?${query}`)).json());
  }

  async stream(path: string): Promise<{ readonly isOpen: boolean }> {
    const response = await this.call(`GET ${path}`, undefined, { accept: "text/event-stream" });
    if (!response.ok) throw new Error(await response.text());
    const state = { isOpen: true };
    const close = (): void => {
      state.isOpen = false;
    };
    response.text().then(close, close);
    return state;
  }
}

/** A temporary directory of token files. */
export class SecretFiles {
  readonly directory: string = mkdtempSync(join(tmpdir(), "ringrift-secrets-"));

  write(
    name: string,
    value: string = randomBytes(32).toString("hex"),
  ): { readonly file: string; readonly value: string } {
    const file = join(this.directory, name);
    writeFileSync(file, `${value}\n`, { mode: 0o600 });
    return { file, value };
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}
