/** Records what the page draws on its canvases as SVG. It covers the calls that the vote chart, uPlot and the candle chart make. */

import { type Attributes, escaped, rounded, tag } from "./markup.ts";

type Context = CanvasRenderingContext2D;

interface Recording {
  shapes: { readonly markup: string; readonly clips: readonly string[] }[];
  /** The path that was begun on the context itself. */
  path: string;
  clips: readonly string[];
  readonly savedClips: (readonly string[])[];
}

const recordings = new WeakMap<HTMLCanvasElement, Recording>();
const paths = new WeakMap<Path2D, string>();

const point = (x = 0, y = 0): string => `${rounded(x)} ${rounded(y)}`;
const rectangle = (x = 0, y = 0, width = 0, height = 0): string =>
  `M${point(x, y)}h${rounded(width)}v${rounded(height)}h${rounded(-width)}z`;
const SEGMENTS: Readonly<Record<string, (...values: number[]) => string>> = {
  moveTo: (x, y) => `M${point(x, y)}`,
  lineTo: (x, y) => `L${point(x, y)}`,
  roundRect: rectangle,
  rect: rectangle,
  closePath: () => "z",
};

/** The current picture of a canvas, in its own pixels. `clipId` returns the id of a clip path with this outline. */
export function markupOfCanvas(canvas: HTMLCanvasElement, clipId: (outline: string) => string): string {
  const clipped = (inner: string, outline: string): string => tag("g", { "clip-path": `url(#${clipId(outline)})` }, inner);
  return (recordings.get(canvas)?.shapes ?? []).map(({ markup, clips }) => clips.reduce(clipped, markup)).join("");
}

/** Must run before the page's scripts. */
export function recordCanvases(): void {
  globalThis.Path2D = class extends Path2D {
    constructor(source?: Path2D | string) {
      super(source);
      paths.set(this, typeof source === "object" ? (paths.get(source) ?? "") : (source ?? ""));
    }
  };
  for (const [name, segment] of Object.entries(SEGMENTS)) {
    observe(Path2D.prototype, name, (path, ...values: number[]) => paths.set(path, (paths.get(path) ?? "") + segment(...values)));
    onCall(name, (_, recording, ...values: number[]) => (recording.path += segment(...values)));
  }
  onCall("beginPath", (_, recording) => (recording.path = ""));
  onCall("save", (_, { clips, savedClips }) => savedClips.push(clips));
  onCall("restore", (_, recording) => (recording.clips = recording.savedClips.pop() ?? []));
  onCall("clip", (_, recording, path?: Path2D) => (recording.clips = [...recording.clips, outlineOf(recording, path)]));
  onCall("clearRect", (_, recording) => (recording.shapes = []));
  onCall("fillRect", (context, recording, x: number, y: number, width: number, height: number) => {
    const { a: scale } = context.getTransform();
    if (scale * width >= context.canvas.width && scale * height >= context.canvas.height) recording.shapes = [];
    add(context, "path", { d: rectangle(x, y, width, height), fill: context.fillStyle as string });
  });
  onCall("fill", (context, recording, path?: Path2D) =>
    add(context, "path", { d: outlineOf(recording, path), fill: context.fillStyle as string }),
  );
  onCall("stroke", (context, recording, path?: Path2D) => {
    const line = { stroke: context.strokeStyle as string, "stroke-width": context.lineWidth, "stroke-linejoin": context.lineJoin };
    add(context, "path", {
      d: outlineOf(recording, path),
      fill: "none",
      ...line,
      "stroke-dasharray": context.getLineDash().join(" ") || undefined,
    });
  });
  onCall("fillText", (context, _, text: string, x: number, y: number) => {
    // The measured box accounts for the context's alignment and baseline.
    const { width, alphabeticBaseline } = context.measureText(text);
    const left = x - width * (context.textAlign === "center" ? 0.5 : context.textAlign === "right" ? 1 : 0);
    const look = { "font-size": /([\d.]+)px/.exec(context.font)?.[1], fill: context.fillStyle as string };
    add(context, "text", { x: left, y: y - alphabeticBaseline, ...look }, escaped(text));
  });
}

/** A canvas path may start with a line, which SVG does not allow. */
const outlineOf = (recording: Recording, path: Path2D | undefined): string =>
  (path === undefined ? recording.path : (paths.get(path) ?? "")).replace(/^L/, "M");

function recordingOf({ canvas }: Context): Recording {
  const recording = recordings.get(canvas) ?? { shapes: [], path: "", clips: [], savedClips: [] };
  recordings.set(canvas, recording);
  return recording;
}

function add(context: Context, name: string, attributes: Attributes, content?: string): void {
  const matrix = context.getTransform();
  const { shapes, clips } = recordingOf(context);
  shapes.push({ markup: tag(name, { ...attributes, transform: matrix.isIdentity ? undefined : matrix.toString() }, content), clips });
}

function onCall(name: string, record: (context: Context, recording: Recording, ...values: never[]) => unknown): void {
  observe(CanvasRenderingContext2D.prototype, name, (context, ...values) => record(context, recordingOf(context), ...values));
}

/** Calls `observer` before each call of a method. */
function observe<Target extends object>(prototype: Target, name: string, observer: (target: Target, ...values: never[]) => unknown): void {
  const original = Reflect.get(prototype, name) as (...values: never[]) => unknown;
  Reflect.set(prototype, name, function (this: Target, ...values: never[]) {
    observer(this, ...values);
    return original.apply(this, values);
  });
}
