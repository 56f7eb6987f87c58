/** Answers the requests that node:http ends before any route has them. Left alone, it would send only a status line. */

import { type Server, type ServerResponse, STATUS_CODES } from "node:http";
import { systemCodeOf } from "../../../command/failure.ts";
import { badRequest } from "./errors.ts";

const MALFORMED = badRequest("the request is not valid HTTP/1.1", "use an HTTP client, without TLS");
const BY_SYSTEM_CODE = new Map([
  [
    "ERR_HTTP_REQUEST_TIMEOUT",
    { status: 408, code: "requestTimeout", message: "the request was not read in time", canRetry: true, advice: "send it again" },
  ],
  [
    "HPE_HEADER_OVERFLOW",
    { status: 431, code: "tooLarge", message: "the address and headers are too long", canRetry: false, advice: "shorten them" },
  ],
]);

export function answerUnreadRequests(server: Server): void {
  server.on("clientError", (cause, socket) => {
    const { status, ...error } = BY_SYSTEM_CODE.get(systemCodeOf(cause) ?? "") ?? MALFORMED;
    const body = JSON.stringify({ error });
    const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: application/json\r\n`;
    // As in node:http, nothing is written into a response that has begun.
    const hasBegun = (socket as { _httpMessage?: ServerResponse | null })._httpMessage?.headersSent === true;
    if (socket.writable && !hasBegun) socket.write(`${head}Content-Length: ${body.length}\r\n\r\n${body}`);
    socket.destroy();
  });
}
