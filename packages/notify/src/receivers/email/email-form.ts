// core: pure
import { mistake } from "../../notify-error.ts";
import type { FormValues, ReceiverForm } from "../../receiver.ts";
import { readEmailTarget } from "./email-target.ts";

/** The port on which mail servers speak TLS from the first byte. */
const tlsPort = "465";

export const emailForm: ReceiverForm = {
  title: "Email",
  needs: "an SMTP server",
  hint: "Separate addresses with commas. Leave the username and password empty if the server does not require authentication.",
  fields: [
    { name: "server", label: "SMTP server", example: "mail.example.org:587" },
    { name: "user", label: "Username", example: "", isOptional: true },
    { name: "password", label: "Password", example: "", isOptional: true, isSecret: true },
    { name: "from", label: "From", example: "ringrift@example.org" },
    { name: "to", label: "To", example: "ops@example.org" },
  ],
  split: (target) => {
    const { server, from, to } = readEmailTarget(target);
    const isUsual = (server.protocol === "smtps:") === (server.port === tlsPort);
    const name = isUsual ? server.host : `${server.protocol}//${server.host}`;
    return { server: name, user: decodeURIComponent(server.username), from, to };
  },
  join,
};

function join(
  { server = "", user = "", password = "", from = "", to = "" }: FormValues,
  before: string,
): string {
  const scheme = server.includes("://") ? "" : server.endsWith(`:${tlsPort}`) ? "smtps://" : "smtp://";
  const url = URL.parse(scheme + server);
  if (url === null || url.host === "" || !/^smtps?:$/.test(url.protocol))
    throw mistake("Invalid SMTP server address.", "Use the format mail.example.org:587.");
  if (!from.includes("@") || !to.includes("@"))
    throw mistake("From and To must be email addresses.", "Use the format ops@example.org.");
  url.username = encodeURIComponent(user);
  url.password = encodeURIComponent(password);
  const old = before === "" ? null : readEmailTarget(before).server;
  // A password goes to no other mail server than the one that it was given for.
  if (old?.hostname === url.hostname) {
    url.search ||= old.search;
    if (old.username === url.username) url.password ||= old.password;
  }
  const people = `from=${encodeURIComponent(from)}&to=${encodeURIComponent(to)}`;
  url.search = [url.search.slice(1), people].filter(Boolean).join("&");
  return url.href;
}
