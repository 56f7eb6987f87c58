/** The declaration of an RPC route. The node validates requests and writes responses by it, the client builds URLs and reads responses by it,
 *  and the OpenAPI document is made from it. */

import { assert } from "../assert.ts";
import type { Infer, JsonSchema, Scalar, Schema } from "../schema/index.ts";

interface ParameterOptions<T> {
  /** The message of the 400 response to an invalid value. Left out: it names the parameter and what is expected. */
  readonly error?: string | ((text: string) => string);
  /** A request may leave the parameter out. The handler then gets this value. */
  readonly default?: T;
  /** A request may leave the parameter out. The handler then gets undefined. */
  readonly isOptional?: true;
}

/** A path or query parameter. Every field and every scalar of `t` is a required one as it is. */
export type Parameter<T> = Scalar<T> & ParameterOptions<T>;

export interface Route<T = unknown> {
  readonly method: "GET" | "POST";
  /** `:name` stands for a path parameter, as in `/v1/accounts/:id`. */
  readonly path: string;
  readonly summary: string;
  /** Those that `path` does not name are query parameters. They are validated in this order. */
  readonly parameters?: Readonly<Record<string, Parameter<unknown>>>;
  /** Any other query parameter gets a 400. For a list, where a mistyped filter would otherwise return the rows of others. */
  readonly refusesOthers?: true;
  /** The hint of the 400 response to an invalid parameter. */
  readonly advice?: string;
  /** The JSON Schema of the request body for each content type. The handler reads the body. */
  readonly body?: Readonly<Record<string, JsonSchema>>;
  /** Of a success. Left out: 200. */
  readonly status?: 202;
  /** Of a success. Left out: "application/json". With another one the handler makes the response itself. */
  readonly contentType?: string;
  readonly response: Schema<T>;
  /** Responses that are neither the success nor a plain error, by HTTP status. */
  readonly otherResponses?: Readonly<Record<number, { readonly description: string; readonly schema?: Schema<unknown> }>>;
  /** When the route gives which error code. Every route may also give "badRequest", "busy" and "internal". */
  readonly errors?: Readonly<Record<string, string>>;
}

type ParametersOf<R extends Route> = R extends { readonly parameters: infer P } ? P : unknown;
type Values<P, Omissible> = { readonly [K in keyof P as P[K] extends Omissible ? never : K]: Infer<P[K]> } & {
  readonly [K in keyof P as P[K] extends Omissible ? K : never]?: Infer<P[K]> | undefined;
};

/** The parameters as a handler gets them, with defaults filled in. */
export type InputOf<R extends Route> = Values<ParametersOf<R>, { readonly isOptional: true }>;
/** The parameters as a caller gives them. */
export type ArgumentsOf<R extends Route> = Values<ParametersOf<R>, { readonly isOptional: true } | { readonly default: unknown }>;
export type ResponseOf<R extends Route> = Infer<R["response"]>;

export function defineRoute<const R extends Route>(route: R): R {
  for (const name of pathParametersOf(route))
    assert(route.parameters?.[name] !== undefined, `${route.path} declares its parameter ${name}`);
  return route;
}

export function parameter<T, const Options extends ParameterOptions<NoInfer<T>>>(scalar: Scalar<T>, options: Options): Scalar<T> & Options {
  return { ...scalar, ...options };
}

export const pathParametersOf = ({ path }: Route): readonly string[] => path.match(/(?<=\/:)\w+/g) ?? [];

/** The path and the query of a request. The node validates the values. A URL cannot carry ill-formed Unicode, so the caller refuses that first. */
export function urlOf<R extends Route>(route: R, given: ArgumentsOf<R>): string {
  const inPath = new Map<string, string>();
  const query: string[] = [];
  const pathNames = pathParametersOf(route);
  for (const [name, { format }] of Object.entries(route.parameters ?? {})) {
    const value = (given as Readonly<Record<string, unknown>>)[name];
    if (value === undefined) continue;
    const text = encodeURIComponent(format(value).toWellFormed());
    if (pathNames.includes(name)) inPath.set(name, text);
    else query.push(`${name}=${text}`);
  }
  const path = route.path.replace(/(?<=\/):(\w+)/g, (placeholder, name: string) => inPath.get(name) ?? placeholder);
  return query.length === 0 ? path : `${path}?${query.join("&")}`;
}
