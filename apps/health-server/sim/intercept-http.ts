import { HttpClient } from "@ringrift/http-client";

/** Returns the response's status. */
export type HttpHandler = (url: URL, body: unknown) => Promise<number>;

/** Handles all outgoing requests, so that the real receiver types run without a network. Returns the function that undoes it. */
export function interceptHttp(handle: HttpHandler): () => void {
  const { ask } = HttpClient.prototype;
  const { no_proxy } = process.env;
  process.env.no_proxy = "*";
  HttpClient.prototype.ask = async (url, { body = "null" }) => ({
    status: await handle(url, JSON.parse(body)),
    headers: {},
    body: (async function* () {})(),
  });
  return () => {
    HttpClient.prototype.ask = ask;
    if (no_proxy === undefined) delete process.env.no_proxy;
    else process.env.no_proxy = no_proxy;
  };
}
