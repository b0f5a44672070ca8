import * as client from "@ringrift/kubernetes-client";
import * as internal from "@ringrift/kubernetes-client/internal";
import { onTestFinished, vi } from "vitest";

type Resource = "nodes" | "pods";

interface Watch {
  send(type: "ADDED" | "MODIFIED" | "DELETED", object: object, version: string): void;
  end(how: "closed" | "expired" | Error): void;
}

const resourceOf = (path: string): Resource => (path.startsWith("/api/v1/pods") ? "pods" : "nodes");

/** Replaces the Kubernetes client for the current test. Selectors are ignored, and a GET returns the first node. */
export class ApiServer {
  now = 1000;
  nodes: readonly object[] = [];
  /** Null if pods cannot be listed. */
  pods: readonly object[] | null = [];
  mayWatch = true;
  isUp = true;
  hasConflict: () => boolean = () => false;
  readonly patches: unknown[] = [];
  /** Decoded paths. */
  readonly lists: string[] = [];
  /** The version from which each watch started. */
  readonly watchVersions: string[] = [];
  readonly watches: Partial<Record<Resource, Watch>> = {};
  readonly polling = { intervalSeconds: 10, nowSeconds: (): number => this.now };

  constructor() {
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(internal, "loadCredentials").mockResolvedValue({
      server: "",
      tls: { ca: null, own: null },
      token: null,
    });
    vi.spyOn(client, "askKubernetes").mockImplementation((_, work) => work(this.#request));
    vi.spyOn(internal, "listObjects").mockImplementation(async (_, schema, path) => {
      const objects = this[resourceOf(path)];
      if (objects === null || !this.isUp) throw new Error("The list failed.");
      this.lists.push(decodeURIComponent(path));
      return { items: objects.map((object) => schema.parse(object)), resourceVersion: "5" };
    });
    vi.spyOn(internal, "watchObjects").mockImplementation(async (_, schema, path, options) => {
      if (!this.isUp) throw new Error("The watch failed.");
      const { promise, resolve, reject } = Promise.withResolvers<"closed" | "expired">();
      this.watchVersions.push(options.resourceVersion);
      this.watches[resourceOf(path)] = {
        send: (type, object, version) => {
          options.onEvent(type, schema.parse(object));
          options.onVersion(version);
        },
        end: (how) => (how instanceof Error ? reject(how) : resolve(how)),
      };
      options.onOpen();
      return await promise;
    });
  }

  readonly #request: client.AskKubernetes = async (schema, _, { method, body } = {}) => {
    if (method === "POST")
      return schema.parse({ status: { allowed: this.mayWatch || !JSON.stringify(body).includes("watch") } });
    if (method === "PATCH" && this.hasConflict()) return null;
    if (method === "PATCH") this.patches.push(body);
    return this.nodes.length === 0 ? null : schema.parse(this.nodes[0]);
  };
}
