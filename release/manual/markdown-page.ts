import GithubSlugger from "github-slugger";
import { Marked, type Token, type Tokens } from "marked";
import { escapeHtml } from "../../apps/health-server/src/api/plain-page.ts";
import type { ManualPage } from "../../apps/health-server/src/manual/manual.ts";

/**
 * A page of Markdown as HTML, with the anchors that GitHub gives its headings.
 *
 * @param addressOf Where a link leads on the server; null where only its text is to stay.
 */
export function markdownPage(markdown: string, addressOf: (link: string) => string | null): ManualPage {
  const slugger = new GithubSlugger();
  const headings: { depth: number; id: string; text: string }[] = [];
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const text = textOf(tokens);
        const id = slugger.slug(text);
        headings.push({ depth, id, text });
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ raw, href, tokens }) {
        const text = this.parser.parseInline(tokens);
        // An address that stands in the text is an example.
        const address = raw.startsWith("[") ? addressOf(href) : null;
        return address === null ? text : `<a href="${escapeHtml(address)}">${text}</a>`;
      },
      image({ href, text }) {
        const address = addressOf(href);
        if (address?.startsWith("/") !== true) return escapeHtml(text);
        // On a phone, the link opens it in full size.
        return `<a href="${escapeHtml(address)}"><img src="${escapeHtml(address)}" alt="${escapeHtml(text)}"></a>`;
      },
      html({ text }) {
        // The only way to break a line in a table cell.
        if (text === "<br>") return " <br>";
        return text.startsWith("<!--") ? "" : escapeHtml(text);
      },
      code: ({ text }) => `<pre tabindex="0"><code>${escapeHtml(text)}</code></pre>\n`,
      table({ header, rows }) {
        const names = header.map(({ tokens }) => textOf(tokens));
        const inner = ({ tokens }: Tokens.TableCell): string => this.parser.parseInline(tokens);
        const head = header.map((cell) => (cell.text === "" ? "<td></td>" : `<th>${inner(cell)}</th>`));
        // On a phone a row is a paragraph. With more than two cells, each needs the name of its column.
        const named = (at: number): string =>
          at > 0 && names.length > 2 ? ` data-name="${escapeHtml(names[at] ?? "")}"` : "";
        const body = rows.map(
          (row) => `<tr>${row.map((cell, at) => `<td${named(at)}>${inner(cell)}</td>`).join("")}</tr>\n`,
        );
        return `<div class="scroll" tabindex="0"><table><thead><tr>${head.join("")}</tr></thead><tbody>${body.join("")}</tbody></table></div>\n`;
      },
    },
  });
  const html = marked.parse(markdown, { async: false });
  return {
    title: headings[0]?.text ?? "Manual",
    sections: headings.filter(({ depth }) => depth === 2).map(({ id, text }) => ({ id, text })),
    html,
  };
}

function textOf(tokens: readonly Token[]): string {
  return tokens
    .map((token) => {
      if ("tokens" in token && token.tokens !== undefined) return textOf(token.tokens);
      return "text" in token ? token.text : "";
    })
    .join("");
}
