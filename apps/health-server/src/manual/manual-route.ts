import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Context } from "hono";
import { etag } from "hono/etag";
import { notice } from "../api/plain-page.ts";
import { sendPage } from "../api/send-page.ts";
import { type Manual, readManual, readManualFile } from "./manual.ts";
import { crumbs, manualPage } from "./manual-page.ts";

/** Adds the manual of this version, so that it opens without internet. */
export function addManualRoutes(app: EndpointsApp): void {
  app.use("/manual/*", etag());
  const addRoute = routeAdder(app, "status");
  addRoute("GET /manual", {
    does: "Lists the pages of the manual.",
    answers: { 200: { meaning: "A page without any script.", texts: ["text/html"] } },
    handle: (_, context) => sendManual(context, "/manual"),
  });
  addRoute("GET /manual/:page{.*}", {
    does: "Shows a page of the manual, or a file that it links to.",
    parameters: { page: "Such as `install` or `changelog`." },
    answers: {
      200: {
        meaning: "A page without any script, a file to copy, or a picture.",
        texts: ["text/html", "text/plain", "image/*"],
      },
      302: { meaning: "The text stands at another address, such as that of `checks/gpu` at `checks#gpu`." },
      404: { meaning: "The manual has no such page. The answer lists its pages.", texts: ["text/html"] },
    },
    handle: ({ page = "" }, context) => sendManual(context, pathOf(page)),
  });
}

/** Messages of released versions name a page by its file, such as `docs/runbooks/README.md`. */
function pathOf(page: string): string {
  const name = page.replace(/^docs(?:\/|$)|(?:\/README)?\.md$/g, "").replace(/^CHANGELOG$/, "changelog");
  return `/manual/${name}`.replace(/\/$/, "");
}

/** Where the text stands that is no page of the manual: a runbook, or a section. */
function addressOf({ pages }: Manual, path: string): string | null {
  if (/^\/manual\/runbooks(?:\/[\w:-]+)?$/.test(path)) return path.replace("/manual", "");
  const [, above = "", id] = /^(.*)\/(.*)$/.exec(path) ?? [];
  return pages[above]?.sections.some((section) => section.id === id) === true ? `${above}#${id}` : null;
}

async function sendManual(context: Context, path: string): Promise<Response> {
  const manual = await readManual();
  const file = manual.files[path];
  const content = file === undefined ? null : await readManualFile(file);
  if (file !== undefined && content !== null)
    return context.body(content, 200, { "content-type": file.type, "cache-control": "no-cache" });
  const page = manual.pages[path];
  if (page !== undefined) return sendPage(context, manualPage(page, crumbs(manual, path)));
  const address = addressOf(manual, path);
  // It is relative, so that it also works behind a proxy that adds a path.
  const toRoot = "../".repeat(new URL(context.req.url).pathname.split("/").length - 2);
  if (address !== null) return context.redirect(toRoot + address.slice(1));
  const why = notice(`The manual has no page \`${path.slice(0, 100)}\`.`);
  return sendPage(context, manualPage(manual.pages["/manual"], why), 404);
}
