// core: pure
import GithubSlugger from "github-slugger";
import { lexer, type MarkedToken, type Token, type Tokens, walkTokens } from "marked";

/** A heading and the blocks up to the next heading. */
export interface Section {
  readonly anchor: string;
  readonly depth: number;
  readonly title: string;
  readonly blocks: readonly Token[];
}

/** Splits a page at its headings, with GitHub's anchors. Text before the first heading is omitted. */
export function sectionsOf(markdown: string): readonly Section[] {
  const slugger = new GithubSlugger();
  const sections: (Section & { readonly blocks: Token[] })[] = [];
  for (const token of lexer(markdown) as MarkedToken[]) {
    if (token.type === "heading") {
      const title = inlineText(token.tokens).replaceAll("`", "");
      sections.push({ anchor: slugger.slug(title), depth: token.depth, title, blocks: [] });
    } else if (token.type !== "space" && token.type !== "html") sections.at(-1)?.blocks.push(token);
  }
  return sections;
}

/** The section with this anchor and its subsections. Empty if there is none. */
export function withSubsections(sections: readonly Section[], anchor: string): readonly Section[] {
  const start = sections.findIndex((section) => section.anchor === anchor);
  const first = sections[start];
  if (first === undefined) return [];
  const end = sections.findIndex(({ depth }, at) => at > start && depth <= first.depth);
  return sections.slice(start, end === -1 ? undefined : end);
}

export function linksIn({ blocks }: Section): readonly string[] {
  const links: string[] = [];
  void walkTokens([...blocks], (token) => void (token.type === "link" && links.push(token.href)));
  return links;
}

/** Inline Markdown as text. Backquotes stay, because they show where a command ends. */
export function inlineText(
  tokens: readonly Token[],
  linkText: (text: string, link: Tokens.Link | Tokens.Image) => string = (text) => text,
): string {
  const textOf = (token: MarkedToken): string => {
    if (token.type === "codespan") return `\`${token.text}\``;
    if (token.type === "html") return token.text === "<br>" ? ", " : token.text.replace(/^<!--.*/s, "");
    if (token.type === "link" || token.type === "image")
      return linkText(inlineText(token.tokens, linkText), token);
    if ("tokens" in token && token.tokens !== undefined) return inlineText(token.tokens, linkText);
    return "text" in token ? token.text.replace(/\s*\n\s*/g, " ") : "";
  };
  return (tokens as readonly MarkedToken[]).map(textOf).join("");
}
