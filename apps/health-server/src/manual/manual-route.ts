import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { createTextSearch, manualName, namedSections } from "@ringrift/presentation/internal";
import type { Context } from "hono";
import { etag } from "hono/etag";
import { notice } from "../api/plain-page.ts";
import { sendPage } from "../api/send-page.ts";
import { type Manual, readManual, readManualFile } from "./manual.ts";
import { crumbs, manualPage } from "./manual-page.ts";
import { searchPage } from "./search-page.ts";

/** Adds the manual of this version, so that it opens without internet. */
export function addManualRoutes(app: EndpointsApp): void {
  app.use("/manual/*", etag());
  const addRoute = routeAdder(app, "status");
  let search: ReturnType<typeof createTextSearch> | undefined;
  addRoute("GET /manual", {
    does: "Returns the manual index or search results.",
    role: "public",
    parameters: { q: "Full-text search query." },
    answers: { 200: { meaning: "Static HTML page.", texts: ["text/html"] } },
    handle: async ({ q = "" }, context) => {
      if (q.trim() === "") return sendManual(context, "/manual");
      search ??= createTextSearch((await readManual()).searchSections);
      return sendPage(context, searchPage(q, search(q)));
    },
  });
  addRoute("GET /manual/:page{.*}", {
    does: "Returns a manual page or a linked file.",
    role: "public",
    parameters: { page: "Page name, such as `install` or `changelog`." },
    answers: {
      200: {
        meaning: "Static HTML page, deployment file or image.",
        texts: ["text/html", "text/plain", "image/*"],
      },
      302: { meaning: "Redirect to a section, such as from `checks/gpu` to `checks#gpu`." },
      404: { meaning: "Page not found. The response contains the manual index.", texts: ["text/html"] },
    },
    handle: ({ page = "" }, context) => sendManual(context, pathOf(page)),
  });
}

/** A page can also be named by its file, such as `docs/operators/rules.md`. */
function pathOf(page: string): string {
  const name = manualName(page);
  return name === "index" ? "/manual" : `/manual/${name}`;
}

/** The address of a runbook or section that was requested like a page. */
function addressOf({ pages }: Manual, path: string): string | null {
  const section = namedSections.get(path.replace("/manual/", ""));
  if (section !== undefined) return `/manual/${section}`;
  if (/^\/manual\/runbooks(?:\/[\w:-]+)?$/.test(path)) return path.replace("/manual", "");
  const [, above = "", id] = /^(.*)\/(.*)$/.exec(path) ?? [];
  return pages[above]?.sections.some((each) => each.id === id) === true ? `${above}#${id}` : null;
}

async function sendManual(context: Context, path: string): Promise<Response> {
  const manual = await readManual();
  const file = manual.files[path];
  const content = file === undefined ? null : await readManualFile(file);
  if (file !== undefined && content !== null)
    return context.body(content, 200, { "content-type": file.type, "cache-control": "no-cache" });
  if (manual.pages[path] !== undefined)
    return sendPage(context, manualPage(manual, path, crumbs(manual, path)));
  const address = addressOf(manual, path);
  // It is relative, so that it also works behind a proxy that adds a path.
  const toRoot = "../".repeat(new URL(context.req.url).pathname.split("/").length - 2);
  if (address !== null) return context.redirect(toRoot + address.slice(1));
  const why = notice(`Manual page \`${path.slice(0, 100)}\` not found.`);
  return sendPage(context, manualPage(manual, "/manual", why), 404);
}
