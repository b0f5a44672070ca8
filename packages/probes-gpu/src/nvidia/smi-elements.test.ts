import { parseXml, XmlElement, XmlText } from "@rgrove/parse-xml";
import { readCapture, smiCaptureNames } from "@ringrift/probe-kit/test-kit";
import { expect, it } from "vitest";
import { readElements, type SmiElement } from "./smi-elements.ts";

function byLibrary({ name, attributes, children }: XmlElement): SmiElement {
  const elements = children.filter((child) => child instanceof XmlElement);
  const texts = children.filter((child) => child instanceof XmlText).map(({ text }) => text.trim());
  return {
    name,
    id: attributes.id ?? null,
    text: texts.filter((text) => text !== "").join("\n"),
    children: elements.map(byLibrary),
    names: elements.map((child) => child.name),
  };
}

function expectAsLibrary(xml: string): void {
  const { root } = parseXml(xml);
  expect(readElements(xml)).toEqual(root && byLibrary(root));
}

it("reads every capture as a parser for all XML does", () => {
  const documents = smiCaptureNames().flatMap(
    (file) => /<nvidia_smi_log.*<\/nvidia_smi_log>/s.exec(readCapture(file)) ?? [],
  );
  expect(documents.length).toBeGreaterThan(5);
  for (const xml of documents) expectAsLibrary(xml);
});

it.each([
  "<a>GPU is lost<b>1</b>and more</a>",
  `<a><b x="1" id='0&amp;1' /><c id = "2"></c ></a>`,
  "<a><b>&lt;&#65;&#x42;&quot;</b></a>",
  "<a><!-- <b> --><?x y?><b><![CDATA[<&>]]></b></a>",
])("reads %s as a parser for all XML does", expectAsLibrary);

it.each(["<a><b></a></b>", "<a><b>", "<a>1 < 2</a>", "<a>&</a>", "<a>&#0;</a>", "<a id=1></a>", "<a/><a/>"])(
  "refuses %s",
  (xml) => expect(() => readElements(xml)).toThrowError(SyntaxError),
);
