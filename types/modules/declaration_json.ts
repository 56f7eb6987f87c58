/** A declaration as plain JSON, and back. Nodes serve it, so that commands and the explorer work without the module's source.
 *  Sections are lists, because their order gives the numbers and not every JSON library keeps the order of keys. */

import { type Field, fieldOfKind, type Infer, Mismatch, type Schema, t } from "../schema/index.ts";
import { DeclarationError, defineModule, type Layout, type ModuleApi, type ModuleDeclaration, type Named } from "./declaration.ts";
import { ERRORS_MAX, EVENTS_MAX, FIELDS_MAX, FIRST_TABLES_MAX, MODULE_ID_MAX, OPERATIONS_MAX, QUERIES_MAX, TABLES_MAX } from "./limits.ts";
import { isMaturity } from "./maturity.ts";

const field = t.object({
  name: t.string,
  kind: t.optional(t.json).describe("The field's type, such as { type: 'text', bytesMax: 32 }. Only the output of a query may lack it."),
  jsonSchema: t.optional(t.json).describe("In place of `kind`, for an output that exists only in JSON."),
  isOptional: t.optional(t.bool),
  description: t.optional(t.string),
});
const fields = t.list(field, FIELDS_MAX);
const layout = t.object({ name: t.string, fields });
const table = t.object({ name: t.string, key: fields, value: fields, depth: t.u8, ordered: t.bool });

export const declarationSchema = t
  .object({
    id: t.u8,
    name: t.string,
    version: t.u16,
    maturity: t.optional(t.string).describe("One of stable, beta and experimental. An application may have none."),
    needs: t.list(t.object({ id: t.u8, name: t.string, version: t.u16 }), MODULE_ID_MAX),
    parameters: fields,
    tables: t.list(table, FIRST_TABLES_MAX),
    furtherTables: t.optional(t.list(table, TABLES_MAX - FIRST_TABLES_MAX)),
    database: t.optional(t.hash).describe("For an application with an SQL database, a hash of its scripts and its engine."),
    operations: t.list(layout, OPERATIONS_MAX),
    events: t.list(layout, EVENTS_MAX),
    errors: t.list(t.object({ name: t.string, advice: t.string }), ERRORS_MAX),
    queries: t.list(t.object({ name: t.string, path: t.optional(t.string), input: fields, output: fields }), QUERIES_MAX),
    replies: t.optional(t.list(layout, OPERATIONS_MAX)).describe("By the name of an operation."),
  })
  .named("Declaration");

export type DeclarationJson = Infer<typeof declarationSchema>;
type FieldJson = Infer<typeof field>;

export function declarationToJson(api: ModuleApi): DeclarationJson {
  const layoutsOf = (layouts: Named<Layout>) => Object.values(layouts).map(({ name, fields }) => ({ name, fields: fieldsToJson(fields) }));
  const tables = Object.values(api.tables).map(({ name, key, value, depth, ordered }) => ({
    name,
    key: fieldsToJson(key.fields),
    value: fieldsToJson(value.fields),
    depth,
    ordered,
  }));
  return {
    id: api.id,
    name: api.name,
    version: api.version,
    ...(api.maturity === undefined ? {} : { maturity: api.maturity }),
    // A later version that only appends is not needed, so this is the first one (MK70).
    needs: api.needs.map(({ id, name, version, earlier }) => ({ id, name, version: earlier?.[0]?.version ?? version })),
    parameters: fieldsToJson(api.parameters.fields),
    tables: tables.slice(0, FIRST_TABLES_MAX),
    // MK15: released clients refuse a longer list, and with it all modules of the chain.
    ...(tables.length > FIRST_TABLES_MAX && { furtherTables: tables.slice(FIRST_TABLES_MAX) }),
    ...(api.database !== undefined && { database: api.database }),
    operations: layoutsOf(api.operations),
    events: layoutsOf(api.events),
    errors: Object.values(api.errors).map(({ name, advice }) => ({ name, advice })),
    queries: Object.values(api.queries).map(({ name, path, input, output }) => ({
      name,
      ...(path === undefined ? {} : { path }),
      input: fieldsToJson(input),
      output: fieldsToJson(output),
    })),
    ...(api.replies && { replies: Object.entries(api.replies).map(([name, shape]) => ({ name, fields: fieldsToJson(shape) })) }),
  };
}

/** The result has the same `bytes` as the original. A query's output that is no field is read as any JSON. Never throws. */
export function declarationFromJson(json: unknown): { readonly api: ModuleApi } | { readonly error: string } {
  const read = declarationSchema.match(json);
  if (read instanceof Mismatch) return { error: read.message };
  const repeated: string[] = [];
  const byName = <T extends { readonly name: string }, R>(list: readonly T[], convert: (item: T) => R): Named<R> => {
    const record = Object.fromEntries(list.map((item) => [item.name, convert(item)]));
    repeated.push(...list.filter(({ name }, index) => list.findIndex((other) => other.name === name) < index).map(({ name }) => name));
    return record;
  };
  const fieldsOf = (list: readonly FieldJson[]) => byName(list, fieldFromJson);
  try {
    const api = defineModule({
      id: read.id,
      name: read.name,
      version: read.version,
      // MK60: a later release may know more levels.
      maturity: isMaturity(read.maturity) ? read.maturity : undefined,
      needs: read.needs.map(defineModule),
      parameters: fieldsOf(read.parameters),
      tables: byName([...read.tables, ...(read.furtherTables ?? [])], ({ key, value, depth, ordered }) => ({
        key: fieldsOf(key),
        value: fieldsOf(value),
        depth,
        ordered,
      })),
      database: read.database,
      operations: byName(read.operations, ({ fields }) => fieldsOf(fields)),
      events: byName(read.events, ({ fields }) => fieldsOf(fields)),
      errors: byName(read.errors, ({ advice }) => advice),
      queries: byName(read.queries, ({ path, input, output }) => ({ path, input: fieldsOf(input), output: fieldsOf(output) })),
    } as unknown as ModuleDeclaration);
    // A reply's field of an unknown kind is read as any JSON.
    const shapeOf = ({ fields }: Infer<typeof layout>) => byName(fields, (each) => fieldFromJson(each) ?? t.json);
    const replies = read.replies && { replies: byName(read.replies, shapeOf) };
    return repeated.length === 0
      ? { api: { ...api, ...replies } }
      : { error: `the name ${JSON.stringify(repeated[0])} appears twice in one list` };
  } catch (error) {
    if (error instanceof DeclarationError) return { error: error.message };
    throw error;
  }
}

function fieldsToJson(schemas: Named<Schema<unknown>>): FieldJson[] {
  return Object.entries(schemas).map(([name, schema]) => {
    const { jsonSchema } = schema;
    if (!("kind" in schema)) return { name, jsonSchema, isOptional: "isOptional" in schema };
    const { kind } = schema as Field<unknown>;
    return typeof jsonSchema.description === "string" ? { name, kind, description: jsonSchema.description } : { name, kind };
  });
}

/** Undefined for an unknown kind, which `defineModule` then reports. */
function fieldFromJson({ kind, jsonSchema, isOptional, description }: FieldJson): Schema<unknown> | undefined {
  if (kind !== undefined) return description === undefined ? fieldOfKind(kind) : fieldOfKind(kind)?.describe(description);
  const schema = { ...t.json, jsonSchema: Object(jsonSchema) as Schema<unknown>["jsonSchema"] };
  return isOptional === true ? t.optional(schema) : schema;
}
