import { type AddressInfo, createServer } from "node:net";
import { createInterface } from "node:readline";

/** A mail server on a loopback port that takes mail from who knows its password. */
export interface MailSink {
  /** As `127.0.0.1:2525`. */
  readonly address: string;
  /** The commands of all connections, and the lines of all mails. */
  readonly lines: readonly string[];
  close(): void;
}

export async function startMailSink(password: string): Promise<MailSink> {
  const lines: string[] = [];
  const answerTo = (line: string): string => {
    if (line.startsWith("EHLO")) return "250-mail.example.org\r\n250 AUTH PLAIN";
    if (!line.startsWith("AUTH PLAIN ")) return line === "DATA" ? "354 go on" : "250 ok";
    const given = Buffer.from(line.slice("AUTH PLAIN ".length), "base64").toString().split("\0")[2];
    return given === password ? "235 welcome" : "535 wrong password";
  };
  const server = createServer((socket) => {
    let isMail = false;
    socket.write("220 mail.example.org\r\n");
    createInterface(socket)
      .on("error", () => undefined)
      .on("line", (line) => {
        lines.push(line);
        if (isMail && line !== ".") return;
        isMail = line === "DATA";
        socket.write(`${answerTo(line)}\r\n`);
      });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    lines,
    close: () => server.close(),
  };
}
