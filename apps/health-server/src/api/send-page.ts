import { createHash } from "node:crypto";
import type { Context } from "hono";
import { pageStyle } from "./page-style.ts";
import { type PlainPage, plainPage } from "./plain-page.ts";

const headers = {
  "cache-control": "no-cache",
  "content-security-policy": [
    "default-src 'none'",
    `style-src 'sha256-${createHash("sha256").update(pageStyle).digest("base64")}'`,
    "img-src 'self' data:",
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join("; "),
};

/** Answers with a page that has no script, and loads only pictures of this server. */
export function sendPage(context: Context, page: PlainPage, status: 200 | 404 = 200): Response {
  return context.html(plainPage(page, new URL(context.req.url).pathname), status, headers);
}
