/** Parses and validates messages with the parser and the FIX 4.4 dictionary of jspurefix. That is an optional peer dependency, so its
 *  types are declared here. Its sessions are not used: they listen on every address, and store nothing together with the orders. */

import { Buffer } from "node:buffer";
import { createRequire } from "node:module";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import { findPeer } from "../../../command/peers.ts";
import { assert } from "../../../types/assert.ts";
import { frameOf, type Message, parseTime, SOH, type Violation } from "./message.ts";

export interface Received extends Message {
  readonly violation: Violation | undefined;
}

export interface Codec {
  /** `frame` has passed `nextFrame`. Fields in repeating groups are checked and left out. */
  decode(frame: string): Received;
  /** The header's fields must come first. */
  encode(message: Message): string;
}

interface FieldDefinition {
  readonly tag: number;
  readonly name: string;
  readonly type: string;
  readonly enums?: ReadonlyMap<string, unknown>;
}

interface FieldSet {
  readonly containedTag: Readonly<Record<number, boolean>>;
  readonly components: ReadonlyMap<string, FieldSet>;
  readonly groups: ReadonlyMap<string, FieldSet>;
}

interface Definitions {
  readonly simple: ReadonlyMap<string, FieldDefinition>;
  readonly tagToSimple: Readonly<Record<number, FieldDefinition>>;
  readonly message: ReadonlyMap<string, FieldSet & { readonly msgType: string }>;
}

interface View {
  readonly structure: {
    readonly tags: { readonly nextTagPos: number; readonly tagPos: readonly Readonly<Record<"tag" | "start" | "len", number>>[] };
  };
  missing(): readonly number[];
}

interface Parser {
  on(event: "msg" | "error", listener: (type: string, view: View | null) => void): void;
  parseBuffer(bytes: Buffer): void;
  reset(): void;
}

interface Library {
  readonly SessionContainer: new () => {
    registerGlobal(logs: unknown): void;
    makeSystem(description: object): Promise<{ resolve(token: unknown): unknown }>;
  };
  readonly EmptyLogFactory: new () => unknown;
  readonly DITokens: Readonly<Record<"IJsFixConfig" | "ParseBuffer", unknown>>;
  readonly AsciiParser: new (config: unknown, stream: null, buffer: unknown) => Parser;
}

type Pair = readonly [tag: number, value: string];
/** `error`: the library could not read the message, and `pairs` is a guess that serves to reject it. */
type Parsed = { readonly pairs: readonly Pair[]; readonly missing: readonly number[]; readonly error?: string };

const DECIMAL = /^-?(\d{1,30}\.?\d{0,30}|\.\d{1,30})$/;
const COUNT = /^\d{1,15}$/;
const FORMATS: Readonly<Record<string, { test(value: string): boolean }>> = {
  INT: /^-?\d{1,15}$/,
  SEQNUM: COUNT,
  LENGTH: COUNT,
  NUMINGROUP: COUNT,
  PRICE: DECIMAL,
  QTY: DECIMAL,
  BOOLEAN: /^[YN]$/,
  UTCTIMESTAMP: { test: (value) => !Number.isNaN(parseTime(value)) },
};

/** The library's main file, beside this package or the working directory. Undefined if it is not installed. */
export const findLibrary = (): string | undefined => findPeer("jspurefix");

/** Throws CommandFailure "environment" if the library is not installed. */
export async function loadCodec(): Promise<Codec> {
  const file = findLibrary();
  if (file === undefined)
    throw new CommandFailure("environment", "sealstone fix needs jspurefix. Install it with: sealstone install jspurefix");
  const require = createRequire(file);
  require("reflect-metadata");
  const library = require(file) as Library;
  const container = new library.SessionContainer();
  container.registerGlobal(new library.EmptyLogFactory());
  const system = await container.makeSystem({ application: { name: "fix", type: "acceptor", protocol: "ascii", dictionary: "qf44" } });
  const config = system.resolve(library.DITokens.IJsFixConfig) as { readonly definitions: Definitions };
  const parse = parsingWith(new library.AsciiParser(config, null, system.resolve(library.DITokens.ParseBuffer)));
  const { definitions } = config;
  return {
    decode: (frame) => validate(parse(frame), definitions),
    encode({ type, fields }) {
      const body = Object.entries({ MsgType: type, ...fields }).flatMap(([name, value]) => {
        const definition = definitions.simple.get(name);
        assert(definition !== undefined, `${name} is a field of FIX 4.4`);
        return value === undefined || value === "" ? [] : [`${definition.tag}=${encodable(value)}${SOH}`];
      });
      return frameOf(body.join(""));
    },
  };
}

/** A node's text must not end a field. A client's bytes are returned as they came. */
const encodable = (value: string): string =>
  value
    .replaceAll(SOH, " ")
    .replaceAll("−", "-")
    .replace(/[\u0100-\u{10ffff}]/gu, "?");

function parsingWith(parser: Parser): (frame: string) => Parsed {
  let onView = (_: View | null): void => undefined;
  parser.on("msg", (_, view) => onView(view));
  // The parser throws the same error.
  parser.on("error", () => undefined);
  return (frame) => {
    const found: Parsed[] = [];
    // A view is valid only during its event.
    onView = (view) => {
      const { tagPos = [], nextTagPos = 0 } = view?.structure.tags ?? {};
      const pairs = tagPos.slice(0, nextTagPos).map(({ tag, start, len }): Pair => [tag, frame.slice(start, start + len)]);
      found.push({ pairs, missing: view?.missing() ?? [] });
    };
    let error = "a field is not of the form tag=value";
    try {
      parser.reset();
      parser.parseBuffer(Buffer.from(frame, "latin1"));
    } catch (cause) {
      error = messageOf(cause).slice(0, 200);
    }
    // The parser skips what it does not understand, so its result must give the same bytes again.
    const whole = found.find(({ pairs }) => pairs.map(([tag, value]) => `${tag}=${value}${SOH}`).join("") === frame);
    const guessed = () => frame.split(SOH).map((field): Pair => [Number(field.split("=", 1)[0]), field.slice(field.indexOf("=") + 1)]);
    return whole ?? { pairs: guessed(), missing: [], error };
  };
}

function validate({ pairs, missing, error }: Parsed, definitions: Definitions): Received {
  const type = pairs[2]?.[1] ?? "";
  const set = definitions.message.get(type);
  const violations: Violation[] = [];
  if (error !== undefined) violations.push({ reason: "other", text: `The message cannot be read: ${error}.` });
  // The dictionary also finds a message by its name.
  if (set?.msgType !== type) violations.push({ reason: "unknownType", tag: 35, text: "FIX 4.4 has no such MsgType." });
  const fields: Record<string, string> = {};
  for (const [at, [tag, value]] of pairs.entries()) {
    const field = definitions.tagToSimple[tag];
    const name = `${field?.name ?? "The tag"} (${tag})`;
    const add = (reason: Violation["reason"], text: string) => violations.push({ reason, tag, text: `${name} ${text}.` });
    if (field === undefined || set?.containedTag[tag] !== true) add("foreignTag", "is not defined for this message");
    if (field === undefined) continue;
    if (value === "") add("emptyValue", "has no value");
    if (FORMATS[field.type]?.test(value) === false) add("wrongFormat", `is no valid ${field.type}`);
    // The parser ends a data field at its first SOH, and would take the rest for fields.
    if (field.type === "DATA" && Number(pairs[at - 1]?.[1]) !== value.length) add("wrongFormat", "must follow its length, and have no SOH");
    const values = field.type === "MULTIPLEVALUESTRING" ? value.split(" ") : [value];
    if (values.some((each) => field.enums?.has(each) === false)) add("wrongValue", "has a value that FIX 4.4 does not define");
    if (set !== undefined && isInGroup(set, tag)) continue;
    if (field.name in fields) add("repeatedTag", "appears more than once");
    fields[field.name] ??= value;
  }
  for (const tag of missing)
    violations.push({ reason: "missingTag", tag, text: `${definitions.tagToSimple[tag]?.name} (${tag}) is required.` });
  return { type, fields, violation: violations[0] };
}

const isInGroup = ({ groups, components }: FieldSet, tag: number): boolean =>
  [...groups.values()].some(({ containedTag }) => containedTag[tag] === true) ||
  [...components.values()].some((component) => isInGroup(component, tag));
