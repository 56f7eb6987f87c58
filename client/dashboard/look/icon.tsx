/** Icons. They accompany a text or a label. */

const PATHS = {
  final: "M16 2 28 9v14l-12 7L4 23V9zM10 16.500l4.300 4.300L22.500 12",
  stopped: "M16 2 28 9v14l-12 7L4 23V9zM11 11l10 10M21 11 11 21",
  starting: "M16 2 28 9v14l-12 7L4 23V9zM16 9v8l5 3",
  unknown: "M16 2 28 9v14l-12 7L4 23V9zM12.500 12.500c0-5 7.500-5 7.500-.500 0 3-4 3-4 6.500M16 22v.500",
  proven: "M4 9l4 4 8-9",
  false: "M4 4l12 12M16 4 4 16",
  lock: "M4 9h12v8H4zM7 9V6c0-4 6-4 6 0v3",
  bell: "M3 15h14l-2-3V8c0-7-10-7-10 0v4zM8 18h4",
  open: "M10 3v8l4 3",
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { readonly name: IconName }) {
  const isLarge = name === "final" || name === "stopped" || name === "starting" || name === "unknown";
  return (
    <svg class={`icon ${name}`} viewBox={isLarge ? "0 0 32 32" : "0 0 20 20"} aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
