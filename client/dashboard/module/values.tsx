/** Shows the values of a module, in the JSON form in which a node reports them. What users wrote is only ever shown as text. */

import type { ComponentChildren } from "preact";
import { toHex, tryFromHex } from "../../../types/bytes.ts";
import type { Named } from "../../../types/modules/declaration.ts";
import type { Field, Schema } from "../../../types/schema/index.ts";
import { decodeUtf8 } from "../../../types/schema/utf8.ts";
import { type JsonObject, objectOf } from "../../json.ts";
import { Facts } from "../explorer/facts.tsx";
import { Table } from "../look/table.tsx";
import { bytesText, shortHash } from "../words.ts";

const PREVIEW_CHARACTERS_MAX = 80;

/** Numbers get no separators, since many of them are ids. */
export function Value({ schema, json }: { readonly schema?: Schema<unknown> | undefined; readonly json: unknown }): ComponentChildren {
  const type = (schema as Partial<Field<unknown>> | undefined)?.kind?.type;
  if (Array.isArray(json)) return <List items={json} />;
  const object = objectOf(json);
  if (object !== undefined) return <Fields json={object} />;
  if (json === null || json === undefined) return <span class="soft">none</span>;
  const text = String(json);
  if (type === "account")
    return (
      <a href={`#/account/${text}`} title={text}>
        {shortHash(text)}
      </a>
    );
  const bytes = type === "bytes" ? tryFromHex(text) : undefined;
  return bytes === undefined ? <Text text={text} isHash={type !== "text"} /> : <Bytes bytes={bytes} />;
}

/** With `isHash`, 64 hex digits are shortened as a hash is. */
export function Text({ text, isHash }: { readonly text: string; readonly isHash: boolean }) {
  const isShortened = isHash && /^[0-9a-f]{64}$/.test(text);
  if (!isShortened && text.length <= PREVIEW_CHARACTERS_MAX) return <bdi class="value">{text}</bdi>;
  return (
    <details class="value">
      <summary>{isShortened ? shortHash(text) : `${text.slice(0, PREVIEW_CHARACTERS_MAX).toWellFormed()}…`}</summary>
      {text}
    </details>
  );
}

/** As text if it is readable, and otherwise in hex. */
export function Bytes({ bytes }: { readonly bytes: Uint8Array }) {
  const text = decodeUtf8(bytes);
  const isReadable = text !== undefined && !/[^\P{C}\n\t]/u.test(text);
  return (
    <>
      <Text text={isReadable ? text : `0x${toHex(bytes)}`} isHash={false} /> <small>{bytesText(bytes.length)}</small>
    </>
  );
}

export function Fields({ schemas = {}, json }: { readonly schemas?: Named<Schema<unknown>> | undefined; readonly json: JsonObject }) {
  const facts = Object.entries(json).map(([name, value]) => [name, <Value key={name} schema={schemas[name]} json={value} />] as const);
  return facts.length === 0 ? null : <Facts facts={facts} />;
}

function List({ items }: { readonly items: readonly unknown[] }) {
  if (items.length === 0) return <span class="soft">none</span>;
  const rows = items.map((item): JsonObject => objectOf(item) ?? { value: item });
  const heads = [...new Set(rows.flatMap(Object.keys))];
  return <Table heads={heads} rows={rows.map((row) => heads.map((head) => <Value key={head} json={row[head]} />))} />;
}
