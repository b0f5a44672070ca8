import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

let joined: string | undefined;

/** The file beside this one. Where the sources run as they are, they are joined now, since a browser runs no TypeScript. */
function pageText(): string {
  if (!import.meta.url.endsWith(".ts")) return readFileSync(new URL("page.html", import.meta.url), "utf8");
  const bundler = `${import.meta.dirname}/../../../release/bundle-page.ts`;
  joined ??= execFileSync(process.execPath, [bundler], { encoding: "utf8" });
  return joined;
}

/** The page as a server sends it. */
export interface Page {
  readonly html: string;
  readonly gzip: Uint8Array<ArrayBuffer>;
  readonly etag: string;
  /** Allows this page's own script and style, and to read from these servers; nothing else. */
  readonly contentSecurityPolicy: string;
}

/**
 * The page, made to know the servers of the cluster: where its own server does not answer, it reads on from another.
 *
 * @param origins of all servers, such as `http://10.0.0.1:8790`
 * @param command what people type for `ringrift` here
 */
export function readPage(origins: readonly string[], command = "ringrift"): Page {
  const built = pageText();
  const html = built.replace(
    "<html",
    `<html data-servers="${origins.join(" ")}" data-command="${command.replaceAll("&", "&amp;").replaceAll('"', "&quot;")}"`,
  );
  const inner = (tag: string): string => new RegExp(`<${tag}>(.*?)</${tag}>`, "s").exec(built)?.[1] ?? "";
  const policy = [
    "default-src 'none'",
    `script-src ${hash(inner("script"))}`,
    `style-src ${hash(inner("style"))}`,
    "img-src data:",
    // CSP has no syntax for an IPv6 address, so such a server is allowed by scheme and port.
    `connect-src 'self' ${origins.map((origin) => origin.replace(/\[.*\]/, "*")).join(" ")}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ];
  return {
    html,
    gzip: new Uint8Array(gzipSync(html, { level: 9 })),
    etag: `"${createHash("sha256").update(html).digest("hex").slice(0, 16)}"`,
    contentSecurityPolicy: policy.join("; "),
  };
}

function hash(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}
