const headerLength = 64;

/**
 * A 64-bit ELF program without what debuggers need, which is a tenth of Node. `strip` does the same, but only for the processor of its
 * own machine.
 *
 * @throws Error unless the file ends as the GNU linker ends it: with those sections, and then the names of all
 */
export function withoutSymbols(program: Buffer): Buffer {
  const table = Number(program.readBigUInt64LE(0x28));
  const headers = Array.from({ length: program.readUInt16LE(0x3c) }, (_, index) =>
    program.subarray(table + index * headerLength, table + (index + 1) * headerLength),
  );
  const start = (header: Buffer): number => Number(header.readBigUInt64LE(0x18));
  const ofNames = Buffer.from(headers.pop() ?? []);
  const names = program.subarray(start(ofNames), start(ofNames) + Number(ofNames.readBigUInt64LE(0x20)));
  const isForDebuggers = (header: Buffer): boolean =>
    /^\.(?:debug_|symtab\0|strtab\0)/.test(names.toString("latin1", header.readUInt32LE(0)));
  const kept = headers.findIndex(isForDebuggers);
  const first = headers[kept];
  if (
    first === undefined ||
    !headers.slice(kept).every(isForDebuggers) ||
    program.readUInt16LE(0x3e) !== headers.length
  )
    throw new Error("Failed to strip the binary: the symbols are not at the end of the file.");
  const end = start(first);
  const padding = Buffer.alloc(8 - ((end + names.length) % 8));
  ofNames.writeBigUInt64LE(BigInt(end), 0x18);
  const result = Buffer.concat([
    program.subarray(0, end),
    names,
    padding,
    ...headers.slice(0, kept),
    ofNames,
  ]);
  result.writeBigUInt64LE(BigInt(end + names.length + padding.length), 0x28);
  result.writeUInt16LE(kept + 1, 0x3c);
  result.writeUInt16LE(kept, 0x3e);
  return result;
}
