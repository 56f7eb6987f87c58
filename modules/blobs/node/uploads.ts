/** DA10: reads the bodies of uploads within one bound on memory. A body counts with the bytes that have arrived, so an idle request holds
 *  nothing. Beyond the bound the oldest body is dropped, so requests that stall just before their end cannot keep a new one out. */

import { concatBytes } from "../../../types/bytes.ts";

export interface Uploads {
  /** broken: the connection ended early. Never rejects. */
  read(body: ReadableStream<Uint8Array> | null, lengthMax: number): Promise<Uint8Array | "tooLarge" | "dropped" | "broken">;
}

interface Upload {
  readonly parts: Uint8Array[];
  length: number;
  readonly drop: () => void;
}

export function createUploads(bytesMax: number): Uploads {
  /** In the order of their first bytes. */
  const arriving = new Set<Upload>();
  let held = 0;

  function forget(upload: Upload): void {
    if (arriving.delete(upload)) held -= upload.length;
  }

  function add(upload: Upload, part: Uint8Array): void {
    upload.parts.push(part);
    upload.length += part.length;
    arriving.add(upload);
    held += part.length;
    for (const oldest of arriving) {
      if (held <= bytesMax) return;
      forget(oldest);
      oldest.drop();
    }
  }

  return {
    read: (body, lengthMax) =>
      new Promise((resolve) => {
        if (body === null) return resolve(new Uint8Array(0));
        let isDropped = false;
        const upload: Upload = {
          parts: [],
          length: 0,
          drop() {
            isDropped = true;
            upload.parts.length = 0;
            resolve("dropped");
          },
        };
        const receive = async () => {
          for await (const part of body) {
            if (isDropped) return "dropped";
            if (upload.length + part.length > lengthMax) return "tooLarge";
            add(upload, part);
          }
          return concatBytes(upload.parts);
        };
        void receive()
          .catch(() => "broken" as const)
          .then((result) => {
            forget(upload);
            resolve(result);
          });
      }),
  };
}
