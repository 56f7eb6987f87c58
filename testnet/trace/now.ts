/** The clock of trace events, in microseconds since 1970. The processes of one machine agree on it to far less than a message's latency. */
export const nowUs = (): number => Math.round((performance.timeOrigin + performance.now()) * 1_000);
