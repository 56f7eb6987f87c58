/** A schema describes one JSON value: it reads it, writes it and gives its JSON Schema. Reading is bounded and never throws. */

/** A JSON Schema (draft 2020-12) as plain data. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/** Why a JSON value does not match a schema. It is returned, never thrown. */
export class Mismatch {
  /** What the schema accepts at `path`, for example "a whole number from 0 to 255". */
  readonly expected: string;
  /** Keys and indices from the outermost value down. */
  readonly path: readonly (string | number)[];

  constructor(expected: string, path: readonly (string | number)[] = []) {
    this.expected = expected;
    this.path = path;
  }

  /** The same mismatch, seen from the object or list that holds the value under `key`. */
  under(key: string | number): Mismatch {
    return new Mismatch(this.expected, [key, ...this.path]);
  }

  get message(): string {
    return `${this.path.length === 0 ? "" : `${this.path.join(".")}: `}expected ${this.expected}`;
  }
}

/** The fields of an object that a reader asks for, as select.ts compiles them. */
export type Selection = readonly { readonly key: string; readonly isTolerant: boolean; readonly inner: Selection | undefined }[];

export interface Schema<T> {
  readonly jsonSchema: JsonSchema;
  /** The value, or what is wrong with the JSON and where. */
  match(json: unknown, selection?: Selection): T | Mismatch;
  /** The value, or undefined if the JSON does not match. Unknown fields of objects are ignored. */
  read(json: unknown): T | undefined;
  /** What is wrong with the JSON and where, or undefined if it matches. */
  explain(json: unknown): string | undefined;
  /** What to pass to `JSON.stringify`. The value is trusted to be of type T. */
  write(value: T): unknown;
  /** A copy with a description, for the OpenAPI document and for help texts. */
  describe(description: string): this;
  /** A copy that the OpenAPI document lists once among its components, under this name. */
  named(title: string): this;
}

export type Infer<S> = S extends Schema<infer T> ? T : never;

/** A schema whose values also have a text form, for URLs, command lines and the explorer. */
export interface Scalar<T> extends Schema<T> {
  /** Undefined if the value is valid, otherwise a message that says what is expected. */
  check(value: unknown): string | undefined;
  /** What a valid value is, for example "a whole number from 0 to 255". */
  readonly expected: string;
  /** The value, or undefined if the text is not valid. */
  parse(text: string): T | undefined;
  format(value: T): string;
}

export function createSchema<T>(
  jsonSchema: JsonSchema,
  match: Schema<T>["match"],
  write: (value: T) => unknown = (value) => value,
): Schema<T> {
  return {
    jsonSchema,
    match,
    write,
    read(json) {
      const value = match(json);
      return value instanceof Mismatch ? undefined : value;
    },
    explain(json) {
      const value = match(json);
      return value instanceof Mismatch ? value.message : undefined;
    },
    describe(description) {
      return { ...this, jsonSchema: { ...this.jsonSchema, description } };
    },
    named(title) {
      return { ...this, jsonSchema: { ...this.jsonSchema, title } };
    },
  };
}

export interface ScalarParts<T> {
  readonly jsonSchema: JsonSchema;
  readonly expected: string;
  readonly isValid: (value: unknown) => boolean;
  /** Converts text without validating the result. Left out: the value is the text. */
  readonly fromText?: (text: string) => unknown;
  /** Given for values that JSON cannot carry. They are written as this text. */
  readonly toText?: (value: T) => string;
}

export function createScalar<T>({ jsonSchema, expected, isValid, fromText = (text) => text, toText }: ScalarParts<T>): Scalar<T> {
  const mismatch = new Mismatch(expected);
  const parse = (text: string): T | undefined => {
    const value = fromText(text);
    return isValid(value) ? (value as T) : undefined;
  };
  const match =
    toText === undefined
      ? (json: unknown) => (isValid(json) ? (json as T) : mismatch)
      : (json: unknown) => (typeof json === "string" ? parse(json) : undefined) ?? mismatch;
  const check = (value: unknown) => (isValid(value) ? undefined : mismatch.message);
  return { ...createSchema(jsonSchema, match, toText), expected, check, parse, format: toText ?? String } as Scalar<T>;
}
