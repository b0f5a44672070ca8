// core: pure

/** What the target of an e-mail receiver says. */
export interface EmailTarget {
  /** The mail server with its login and options, as nodemailer takes it. */
  readonly server: URL;
  readonly from: string;
  /** One or more addresses, with commas between them. */
  readonly to: string;
}

export function readEmailTarget(target: string): EmailTarget {
  const server = new URL(target);
  // In the query of a URL, a plus stands for a blank. Nobody who types ops+gpu@example.org means that.
  server.search = server.search.replaceAll("+", "%2B");
  const { searchParams } = server;
  const to = searchParams.getAll("to").join(", ");
  const user = decodeURIComponent(server.username);
  const from = searchParams.get("from") ?? (user.includes("@") ? user : "");
  searchParams.delete("to");
  searchParams.delete("from");
  return { server, from, to };
}

/** @returns what is wrong with the target; null where it can be used */
export function mistakeInEmailTarget(target: string): string | null {
  const url = URL.parse(target);
  if (url === null || !/^smtps?:$/.test(url.protocol))
    return "The target must start with smtp:// or smtps://.";
  const { to, from } = readEmailTarget(target);
  if (!to.includes("@")) return "The target has no recipient: add ?to=ops@example.org.";
  if (!from.includes("@")) return "The target has no sender: add &from=ringrift@example.org.";
  const wrong = [...addressesIn(to), ...addressesIn(from)].find(
    (address) => !/^[^\s@]+@[^\s@]+$/.test(address),
  );
  return wrong === undefined
    ? null
    : `Invalid email address "${wrong}". Separate addresses with commas, and write display names as Ops <ops@example.org>.`;
}

/**
 * The addresses of a list without the names of people, which a capital letter tells from a blank that is a mistake. A comma or a semicolon
 * ends one, unless it stands in a quoted name.
 */
function addressesIn(list: string): readonly string[] {
  return list
    .replace(/"[^"]*"\s*(?=<)/g, "")
    .split(/[,;]/)
    .map((each) => (/<([^<>]*)>\s*$/.exec(each)?.[1] ?? each).trim())
    .map((each) => each.replace(/^\p{Lu}[^@]*\s(?=\S+@)/u, ""))
    .filter((address) => address !== "");
}

/**
 * Repairs the address lists that a target may contain but nodemailer refuses: an unquoted display name with an @,
 * a quoted address, and a stray bracket after an address.
 */
export function wellFormed(list: string): string {
  return list.replace(/(?:"[^"]*"|[^,;])+/g, (entry) =>
    entry
      .replace(/^\s*([^"<>@]*@[^"<>]*?)\s*(?=<)/, '"$1" ')
      .replace(/^\s*"([^"\s@]+@[^"\s@]+)"\s*$/, "$1")
      .replace(/^([^"<>(]+)(?:>\s*|\([^)<]*)$/, "$1"),
  );
}
