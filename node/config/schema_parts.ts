/** Schemas whose error messages say what a key of the configuration allows. */

import * as z from "zod";

export const integer = (min: number, max: number) => {
  const error = `must be a whole number from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
};

export const strict = <Shape extends z.core.$ZodLooseShape>(shape: Shape) =>
  z.strictObject(shape, {
    error: (issue) => {
      if (issue.code === "unrecognized_keys")
        return `unknown ${issue.keys.map((key) => JSON.stringify(key)).join(", ")}; allowed here: ${Object.keys(shape).join(", ")}`;
      return `must be an object with: ${Object.keys(shape).join(", ")}`;
    },
  });
