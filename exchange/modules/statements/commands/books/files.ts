/** Reads statements from a file or a directory. What a file holds decides its format, whatever its name is. */

import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../../../../command/failure.ts";
import { decodeText, readBytes, tableBytesMax } from "../../../../../node/config/text_file.ts";
import { InputError } from "../../../../../types/assets/units.ts";
import { type CamtDocument, readCamt } from "../../books/camt.ts";
import { isMt940, readMt940 } from "../../books/mt940.ts";
import { type BookContent, counted, quoted, shortened } from "../../books/reading.ts";
import { readCsvStatement } from "./csv_statement.ts";
import type { BookOptions } from "./options.ts";

/** The part of fast-xml-parser that is used. */
export interface XmlLibrary {
  readonly XMLParser: new (options: object) => { parse(text: string): unknown };
  readonly XMLValidator: { validate(text: string): true | { readonly err: { readonly msg: string; readonly line: number } } };
}

export interface StatementFile {
  /** Empty, or the file's name in its directory. */
  readonly name: string;
  readonly text: string;
  readonly savedMs: number;
  readonly notes: readonly string[];
}

/** Daily statements of over twenty years. */
const FILES_MAX = 10_000;
const DIRECTORY_CHARACTERS_MAX = 512 * 1024 * 1024;
/** Of the statements in a directory. The first that some file has counts. */
const ENDINGS = [/\.xml$/i, /\.(sta|mt940|940|swi)$/i, /\.txt$/i];

export const isXml = ({ name, text }: StatementFile): boolean => /\.xml$/i.test(name) || /^\s*</.test(text);
const prefixOf = ({ name }: StatementFile): string => (name === "" ? "" : `${name}, `);

/** The file, or the XML files of the directory, or else its MT940 files. Throws InputError or CommandFailure. */
export async function readFiles(path: string, options: BookOptions): Promise<readonly StatementFile[]> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined || found.isFile()) return [await readOne(path, "", options)];
  if (!found.isDirectory()) throw new InputError("it is neither a file nor a directory; save the statement as a file");
  const all = (await readdir(path)).filter((name) => !name.startsWith(".")).sort();
  const names = ENDINGS.map((ending) => all.filter((name) => ending.test(name))).find(({ length }) => length > 0);
  if (names === undefined)
    throw new InputError("the directory has no .xml, .sta, .mt940, .940, .swi or .txt file; name another statement by its own path");
  const files: StatementFile[] = [];
  let characters = 0;
  for (const name of names) {
    const file = await readOne(join(path, name), name, options);
    characters += file.text.length;
    if (files.push(file) > FILES_MAX || characters > DIRECTORY_CHARACTERS_MAX)
      throw new InputError(
        `the directory has over ${FILES_MAX} statements or ${DIRECTORY_CHARACTERS_MAX / 2 ** 20} MiB; move old ones away`,
      );
  }
  const notes = counted("Files left out for the endings of their names", all.length - names.length);
  return files.map((file) => ({ ...file, notes: [...file.notes, ...notes] }));
}

async function readOne(path: string, name: string, { encoding }: BookOptions): Promise<StatementFile> {
  // The time is taken first: a file that is replaced meanwhile must not pass for newer than its content.
  const savedMs = Math.floor((await stat(path).catch(() => undefined))?.mtimeMs ?? 0);
  const bytes = await readBytes(path, "the statement", tableBytesMax());
  const start = new TextDecoder("windows-1252").decode(bytes.subarray(0, 200));
  const it = name === "" ? "it" : name;
  if (/^(PK\p{Cc}|%PDF|ÐÏ|\p{Cc}‹)/u.test(start)) throw new InputError(`${it} is a workbook, a PDF or an archive; save it as CSV or XML`);
  if (/^\W*(OFXHEADER|Type:(Bank|CCard))|<\?OFX/.test(start))
    throw new InputError(`${it} is in OFX or QIF, which are not read; save it as CSV, camt or MT940`);
  const decoded = decodeText(bytes, encoding);
  if (decoded.ok) return { name, text: decoded.text, savedMs, notes: [] };
  throw new InputError(`${it} cannot be read as ${quoted(encoding ?? "UTF-8")}; name its encoding, as in --encoding windows-1252`);
}

/** `library` is needed for XML. Throws InputError. */
export function contentOf(files: readonly StatementFile[], library: XmlLibrary | undefined, options: BookOptions): BookContent {
  const savedMs = Math.max(...files.map((file) => file.savedMs));
  const [{ name, text }, given] = [files[0] as StatementFile, { ...options, savedMs }];
  let content: BookContent;
  if (library !== undefined) content = readCamt(documentsOf(files, library), given);
  else if (name === "" && !isMt940(text)) content = readCsvStatement(text, given);
  else
    content = readMt940(
      files.map((file) => ({ text: file.text, prefix: prefixOf(file) })),
      given,
    );
  return { ...content, notes: [...new Set(files.flatMap(({ notes }) => notes)), ...(content.notes ?? [])] };
}

/** BR28: values stay text, and a file that could define entities is refused. */
function* documentsOf(files: readonly StatementFile[], { XMLParser, XMLValidator }: XmlLibrary): Generator<CamtDocument> {
  const parser = new XMLParser({
    parseTagValue: false,
    parseAttributeValue: false,
    processEntities: false,
    removeNSPrefix: true,
    ignoreAttributes: false,
    attributeNamePrefix: "@",
    jPath: false,
  });
  for (const file of files) {
    // An application header and its document may stand side by side, without a common root.
    const [text, prefix] = [`<file>${file.text.replace(/<\?xml\s[^<>]*\?>/g, "")}</file>`, prefixOf(file)];
    if (/<!(DOCTYPE|ENTITY)/i.test(text)) throw new InputError(`${prefix}a DOCTYPE is not allowed in camt`);
    const result = XMLValidator.validate(text);
    if (result !== true)
      throw new InputError(`${prefix}line ${result.err.line}: the XML is damaged or cut off: ${shortened(result.err.msg)}`);
    let tree: unknown;
    try {
      tree = parser.parse(text);
    } catch (error) {
      throw new InputError(`${prefix}the XML cannot be read: ${shortened(messageOf(error))}`);
    }
    yield { tree, prefix };
  }
}
