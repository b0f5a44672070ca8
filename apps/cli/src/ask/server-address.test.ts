import { expect, it } from "vitest";
import { meshAddress } from "./server-address.ts";

it.each([
  ["10.0.0.2", false, "ws://10.0.0.2:8790/mesh"],
  ["coord-2:9000/", true, "wss://coord-2:9000/mesh"],
  ["fd00::2", false, "ws://[fd00::2]:8790/mesh"],
  ["[fd00::2]:9000", false, "ws://[fd00::2]:9000/mesh"],
  ["http://10.0.0.2:8790/", false, "ws://10.0.0.2:8790/mesh"],
  ["https://coord.example", true, "wss://coord.example/mesh"],
  ["b=ws://10.0.0.2:8790/behind/mesh", false, "ws://10.0.0.2:8790/behind/mesh"],
  ["ftp://10.0.0.2", false, null],
  ["two words", false, null],
  ["", false, null],
])("reads %j (wss: %s) as %s", (text, isSecure, address) => {
  expect(meshAddress(text, isSecure)).toBe(address);
});
