import { expect, it } from "vitest";
import { type ProxyVariables, proxyFor } from "./proxy-choice.ts";

const chosen = (url: string, env: ProxyVariables): string | null =>
  proxyFor(new URL(url), env)?.origin ?? null;
const proxy = "http://proxy:3128";

it.each<[ProxyVariables, string | null]>([
  [{}, null],
  [{ HTTPS_PROXY: proxy }, proxy],
  [{ https_proxy: "proxy:3128", HTTPS_PROXY: "http://other" }, proxy],
  [{ https_proxy: "", ALL_PROXY: proxy }, proxy],
  [{ HTTP_PROXY: proxy }, null],
  [{ HTTPS_PROXY: "socks5://proxy:1080" }, null],
])("with %j, HTTPS goes by %s", (env, wanted) => {
  expect(chosen("https://hooks.example.org/x", env)).toBe(wanted);
});

it.each([
  ["*", "a.example.org", ""],
  ["other, .Example.org", "a.example.org", "badexample.org"],
  ["*.example.org", "example.org", "example.org.net"],
  ["example.org:9093", "example.org:9093", "example.org"],
  ["10.0.0.0/8,fd00::/99999,x/8", "10.1.2.3", "11.0.0.1"],
  ["fd00::/8", "[fd00::5]", "[fe00::5]"],
  ["fd00::5", "[fd00::5]", "[fd00::6]"],
])("NO_PROXY=%s has %s go directly", (exceptions, direct, other) => {
  const env = { HTTP_PROXY: proxy, NO_PROXY: exceptions };
  expect(chosen(`http://${direct}/`, env)).toBeNull();
  if (other !== "") expect(chosen(`http://${other}/`, env)).toBe(proxy);
});

it.each([
  "http://al:pa#ss@proxy:3128",
  "http://al:12/ss@proxy:3128",
  "http://proxy:99999",
  "htp://proxy:3128",
])("the invalid proxy %s is an error that shows no password, and not a direct connection", (invalid) => {
  const env = { ALL_PROXY: invalid, NO_PROXY: "inside" };
  expect(() => chosen("https://outside/", env)).toThrow(/^Invalid proxy URL in the server's environment.$/);
  for (const url of ["https://inside/", "http://localhost:9093/"]) expect(chosen(url, env)).toBeNull();
});

it("a receiver on this host is not looked for on the host of the proxy", () => {
  expect(chosen("http://localhost:9093/", { HTTP_PROXY: proxy })).toBeNull();
  expect(chosen("http://localhost:9093/", { HTTP_PROXY: "127.0.0.1:3128" })).toBe("http://127.0.0.1:3128");
});
