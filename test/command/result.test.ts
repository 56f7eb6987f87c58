/** A command's result is text for people and JSON for programs. */

import t from "tap";
import { chooseFormat, describeValue, formatTable, printResult, type ResultFormat } from "../../command/result.ts";

const JSON_TEXT = '{\n  "amount": "5"\n}\n';

function printed(format: ResultFormat, { isTTY }: { readonly isTTY: boolean }): string {
  let text = "";
  printResult({ amount: 5n }, format, { isTTY, write: (chunk) => (text += chunk) });
  return text;
}

t.test("printResult: text on a terminal, JSON with --json, and into a pipe unless the command says otherwise", async (t) => {
  const cases: [ResultFormat, isTTY: boolean, expected: string][] = [
    [{ text: "five" }, true, "five\n"],
    [{}, true, "amount: 5\n"],
    [{ text: "five", json: true }, true, JSON_TEXT],
    [{ text: "five" }, false, JSON_TEXT],
    [{ text: "five", pipe: "text" }, false, "five\n"],
    [{ text: "five", pipe: "text", json: true }, false, JSON_TEXT],
    [{ text: "\u001b[2J\u202e" }, true, "\\u001b[2J\\u202e\n"],
  ];
  for (const [format, isTTY, expected] of cases) t.equal(printed(format, { isTTY }), expected, `${JSON.stringify(format)}, ${isTTY}`);
});

t.test("chooseFormat: --text gives a pipe the text, until the next command, and excludes --json", async (t) => {
  t.teardown(() => chooseFormat({}));
  chooseFormat({ text: true });
  t.equal(printed({ text: "five" }, { isTTY: false }), "five\n");
  t.throws(() => chooseFormat({ text: true, json: true }), { code: "usage" });
  chooseFormat({});
  t.equal(printed({ text: "five" }, { isTTY: false }), JSON_TEXT);
});

t.test("describeValue: nested values are indented, and a line break in a text cannot forge a field", async (t) => {
  const value = { id: 1, next: null, gone: undefined, codes: [0, 1], entries: [{ key: "a\nid: 2", tags: [] }, "x y"], empty: "" };
  const lines = ["id:    1", "next:  none", "codes: 0, 1", "entries:", '  - key:  "a\\nid: 2"', "    tags: none", "  - x y", 'empty: ""'];
  t.equal(describeValue(value), lines.join("\n"));
});

t.test("formatTable: aligns text to the left and numbers to the right", async (t) => {
  const rows = [
    ["Asset", "Amount", "Note"],
    ["USD", "5", ""],
  ];
  t.equal(formatTable(rows, { right: [1] }), "Asset  Amount  Note\nUSD         5");
});
