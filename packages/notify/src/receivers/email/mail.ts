import { createHash } from "node:crypto";
import type { SendMailOptions } from "nodemailer";
import type { Message } from "../../message.ts";
import { plainBody } from "../../message-look.ts";

/** All mails of one notification are one conversation. Of two with the same id, many mail servers keep one. */
export function mailOf(message: Message): SendMailOptions {
  const { id, thread, title, reason, severity, source } = message;
  const first = idOf(source, "first");
  const isFirst = id === thread && reason !== "test";
  return {
    subject: title,
    text: `${message.events ? "" : `${title}\n\n`}${plainBody(message)}\n`,
    messageId: isFirst ? first : idOf(source, id),
    ...(id === thread ? {} : { inReplyTo: first, references: first }),
    headers: { "auto-submitted": "auto-generated" },
    ...(severity === "critical" && reason !== "over" ? { priority: "high" } : {}),
  };
}

function idOf({ key, id }: Message["source"], part: string): string {
  const hash = createHash("sha256").update(`${key} ${id} ${part}`).digest("hex").slice(0, 32);
  return `<${hash}@ringrift>`;
}
