/** CL12: the address of a node as users give it. `user:password@` becomes an `Authorization` header, and no message repeats it. */

export interface Target {
  /** Without user and password, which `fetch` refuses. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

export const NO_ADDRESS = "the address of a node must be a URL such as http://127.0.0.1:8080, with / ? # of a password percent-encoded";

/** Undefined if the address may contain a password and is not an HTTP URL. Other text is passed to `fetch`, which may resolve it against
 *  a base. */
export function targetOf(address: string): Target | undefined {
  if (!address.includes("@")) return { url: address, headers: {} };
  const url = httpUrlOf(address);
  if (url === undefined) return address.includes(":") ? undefined : { url: address, headers: {} };
  if (url.username === "" && url.password === "") return { url: address, headers: {} };
  // RFC 7617. The parser has percent-encoded all but ASCII, so this gives one character for each byte of UTF-8.
  const bytes = `${url.username}:${url.password}`.replace(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  url.username = "";
  url.password = "";
  return { url: url.href, headers: { authorization: `Basic ${btoa(bytes)}` } };
}

/** For messages. It cuts up to the last `@`, so it also hides the password of an address that does not parse. */
export const withoutCredentials = (address: string): string => address.replace(/^([a-z]+:\/\/)?.*@/is, "$1");

/** `base` is the page's URL, against which a relative address resolves. */
export function httpUrlOf(address: string, base?: string): URL | undefined {
  try {
    const url = new URL(address, base);
    return url.protocol === "http:" || url.protocol === "https:" ? url : undefined;
  } catch {
    // Not `URL.parse`, which older browsers lack.
    return undefined;
  }
}
