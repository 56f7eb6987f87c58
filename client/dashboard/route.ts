/** The route, which is kept in the URL fragment and never sent to the server. */

import { createStore, type Store } from "./store.ts";

export interface Route {
  readonly page: string;
  /** A height, a hash, an account. */
  readonly name: string;
}

function read(): Route {
  const [, page = "", name = ""] = location.hash.replace(/^#/, "").split("/");
  return { page, name };
}

export const route: Store<Route> = createStore(read());
addEventListener("hashchange", () => {
  route.set(read());
  scrollTo(0, 0);
});
