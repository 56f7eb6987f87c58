/** Serves a declared route: validates its parameters, calls its handler and writes the result by the route's response schema. */

import type { Context, Hono, Next } from "hono";
import { type InputOf, pathParametersOf, type ResponseOf, type Route } from "../../../types/rpc/route.ts";
import { badRequest, failureResponse } from "./errors.ts";

/** A route with its handler. A node serves a list of these, and makes its OpenAPI document from the same list. */
export interface ServedRoute {
  readonly route: Route;
  readonly handle: (context: Context, next: Next) => Response | Promise<Response>;
}

/** NM2: routes without path parameters, all below `prefix`. They are created when a request first needs them. */
export interface DeferredRoutes {
  readonly prefix: string;
  readonly create: () => readonly ServedRoute[];
}

export type MountedRoutes = readonly (ServedRoute | DeferredRoutes)[];

/** The value of a success, or a finished response such as `failureResponse(notFound(...))`. */
export type HandlerResult<R extends Route> = ResponseOf<R> | Response;

export type Handler<R extends Route> = (input: InputOf<R>, context: Context, next: Next) => HandlerResult<R> | Promise<HandlerResult<R>>;

/** A handler that returns no promise is served without one, so it does not count among the requests under way. */
export function serve<R extends Route>(route: R, handler: Handler<R>): ServedRoute {
  const readInput = inputReaderOf(route);
  const respond = (result: unknown, context: Context): Response =>
    result instanceof Response ? result : context.json(route.response.write(result) as object, route.status);
  return {
    route,
    handle(context, next) {
      const input = readInput(context);
      if (input instanceof Response) return input;
      const result = handler(input as InputOf<R>, context, next);
      return result instanceof Promise ? result.then((value) => respond(value, context)) : respond(result, context);
    },
  };
}

/** For a large response that never changes. It is written once, at the first request. */
export function serveConstant<R extends Route>(route: R, compute: () => ResponseOf<R>): ServedRoute {
  let text: string | undefined;
  return serve(route, (_, context) => {
    text ??= JSON.stringify(route.response.write(compute()));
    return context.body(text, 200, { "content-type": "application/json" });
  });
}

/** Of two routes that match a request, the earlier one handles it. */
export function mountRoutes(app: Hono, routes: MountedRoutes): void {
  for (const each of routes) {
    if ("route" in each) app.on(each.route.method, each.route.path, each.handle);
    else app.on(["GET", "POST"], `${each.prefix}/*`, handlerOf(each));
  }
}

/** Creates the deferred routes too. */
export const allRoutesOf = (routes: MountedRoutes): readonly ServedRoute[] =>
  routes.flatMap((each) => ("route" in each ? each : each.create()));

function handlerOf({ create }: DeferredRoutes): ServedRoute["handle"] {
  let byPath: ReadonlyMap<string, readonly ServedRoute[]> | undefined;
  return (context, next) => {
    byPath ??= Map.groupBy(create(), ({ route }) => `${route.method} ${route.path}`);
    const { method, path } = context.req;
    return handleInTurn(byPath.get(`${method === "HEAD" ? "GET" : method} ${path}`) ?? [], context, next);
  };
}

/** As in Hono, a route's `next` runs the following routes, and leaves their response in the context. */
function handleInTurn([first, ...later]: readonly ServedRoute[], context: Context, next: Next): Response | Promise<Response> {
  if (first === undefined) return next().then(() => context.res);
  return first.handle(context, async () => {
    const response = await handleInTurn(later, context, next);
    if (!context.finalized) context.res = response;
  });
}

/** The reader returns all parameters, or the response that names the first invalid one. */
function inputReaderOf(route: Route): (context: Context) => object | Response {
  const inPath = pathParametersOf(route);
  const parameters = Object.entries(route.parameters ?? {}).map(([name, parameter]) => ({
    name,
    parameter,
    isInPath: inPath.includes(name),
  }));
  const inQuery = parameters.flatMap(({ name, isInPath }) => (isInPath ? [] : name));
  const { advice = `see ${route.path} in /v1/openapi.json` } = route;
  return ({ req }) => {
    const unknown = route.refusesOthers && Object.keys(req.query()).find((name) => !inQuery.includes(name));
    if (unknown !== undefined)
      return failureResponse(badRequest(`there is no parameter ${JSON.stringify(unknown.slice(0, 80))}`, `use ${inQuery.join(", ")}`));
    const input: Record<string, unknown> = {};
    for (const { name, parameter, isInPath } of parameters) {
      const text = isInPath ? req.param(name) : req.query(name);
      const value = text === undefined ? parameter.default : parameter.parse(text);
      if (value !== undefined) input[name] = value;
      else if (text !== undefined || parameter.isOptional !== true) {
        const { error = `${name} must be ${parameter.expected}` } = parameter;
        return failureResponse(badRequest(typeof error === "string" ? error : error(text ?? ""), advice));
      }
    }
    return input;
  };
}
