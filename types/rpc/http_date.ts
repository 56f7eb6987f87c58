/** The dates of HTTP headers (RFC 9110, 5.6.7). */

/** The asctime form names no zone and means UTC, but JavaScript would read it as local time. Other texts stay as they are. */
export const withHttpZone = (date: string): string => (/:\d\d \d{4}$/.test(date) ? `${date} GMT` : date);
