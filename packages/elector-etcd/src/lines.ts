import { LineSplitter } from "@ringrift/files/internal";
import { EtcdError } from "./elector-error.ts";

/** Reads a stream as lines of text. @throws EtcdError `ETCD_ANSWER_TOO_LONG` on a line beyond `maxBytes` */
export async function readLines(
  stream: AsyncIterable<Uint8Array>,
  maxBytes: number,
  onLine: (line: string) => void,
): Promise<void> {
  const lines = new LineSplitter(maxBytes);
  for await (const chunk of stream)
    for (const { text, isTruncated } of lines.push(chunk)) {
      if (isTruncated)
        throw new EtcdError(`The etcd response exceeds ${maxBytes} bytes.`, { code: "ETCD_ANSWER_TOO_LONG" });
      if (text.trim() !== "") onLine(text);
    }
  for (const { text } of lines.end()) if (text.trim() !== "") onLine(text);
}
