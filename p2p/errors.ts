/** Network errors: one error class with literal codes. */

/** deadline: no response in time. gone: the peer is not connected, or the connection broke. refused: the peer closed the stream without
 *  responding. invalid: the response does not match the request. busy: too many requests are in flight. unsupported: the peer runs an
 *  older release that lacks the request. aborted: the caller gave up. stopped: the network is shutting down. start: it could not start
 *  (see `cause`). */
export type NetworkErrorCode = "deadline" | "gone" | "refused" | "unsupported" | "invalid" | "busy" | "aborted" | "stopped" | "start";

export class NetworkError extends Error {
  override readonly name = "NetworkError";
  readonly code: NetworkErrorCode;
  /** Bytes received of an incomplete response. */
  readonly receivedBytes: number;

  constructor(options: {
    readonly code: NetworkErrorCode;
    readonly detail: string;
    readonly cause: unknown;
    readonly receivedBytes?: number;
  }) {
    super(options.detail, { cause: options.cause });
    this.code = options.code;
    this.receivedBytes = options.receivedBytes ?? 0;
  }
}

/** The text of whatever was thrown, for an event's detail. WebSockets fail with events, which carry a message as well. */
export function describeError(error: unknown): string {
  if (error instanceof Error) return `${error.name}: ${error.message}`;
  const message = typeof error === "object" && error !== null && "message" in error ? error.message : undefined;
  return typeof message === "string" && message !== "" ? message : String(error);
}
