/** Which part of the page is shown: the part of the address behind `#`, which stays in the browser. */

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
