/** Renders the page as SVG shapes and text, from the browser's own layout. It covers the CSS that the chaos console and the trading screen use. */

import { markupOfCanvas } from "./canvas_recorder.ts";
import { escaped, paintOf, SANS_FONTS, tag } from "./markup.ts";

type ClipId = (outline: string) => string;

const MONO_FONTS = "'Liberation Mono', Menlo, 'Courier New', monospace";
const measuring = new OffscreenCanvas(1, 1).getContext("2d") as OffscreenCanvasRenderingContext2D;

/** The page must be scrolled to its top. */
export function pageToSvg(title: string): string {
  const { clientWidth: width } = document.documentElement;
  const height = Math.ceil((document.querySelector("main")?.getBoundingClientRect().bottom ?? 0) + 20);
  const outlines: string[] = [];
  const clipId: ClipId = (outline) => `clip${outlines.includes(outline) ? outlines.indexOf(outline) : outlines.push(outline) - 1}`;
  const shapes = markupOf(document.body, clipId);
  const lines = [
    tag("title", {}, escaped(title)),
    ...outlines.map((d) => tag("clipPath", { id: clipId(d) }, tag("path", { d }))),
    tag("rect", { width, height, rx: 12, fill: getComputedStyle(document.documentElement).backgroundColor }),
    shapes,
  ];
  const root = { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, "font-family": SANS_FONTS };
  return `${tag("svg", root, lines.join("\n"))}\n`;
}

function markupOf(element: Element, clipId: ClipId): string {
  const [style, box] = [getComputedStyle(element), element.getBoundingClientRect()];
  if (!element.checkVisibility({ visibilityProperty: true }) || box.right < 0) return "";
  const [content, outline] = [contentOf(element, clipId), `M${box.x} ${box.y}h${box.width}v${box.height}h${-box.width}z`];
  const isCut = style.overflowY !== "visible" && element.scrollHeight > element.clientHeight + 1;
  const markup = boxOf(box, style) + (isCut ? tag("g", { "clip-path": `url(#${clipId(outline)})` }, content) : content);
  return style.opacity === "1" ? markup : tag("g", { opacity: style.opacity }, markup);
}

function contentOf(element: Element, clipId: ClipId): string {
  const [style, box] = [getComputedStyle(element), element.getBoundingClientRect()];
  const place = { x: box.x, y: box.y, width: box.width, height: box.height };
  if (element instanceof HTMLCanvasElement)
    return tag("svg", { ...place, viewBox: `0 0 ${element.width} ${element.height}` }, markupOfCanvas(element, clipId));
  if (element instanceof SVGSVGElement && element.hasAttribute("preserveAspectRatio")) {
    const paths = [...element.children].map((path) => {
      const { fill, stroke } = getComputedStyle(path);
      return tag("path", { d: path.getAttribute("d") ?? "", fill: paintOf(fill), stroke, "vector-effect": "non-scaling-stroke" });
    });
    return tag("svg", { ...place, viewBox: element.getAttribute("viewBox") ?? "", preserveAspectRatio: "none" }, paths.join(""));
  }
  if (element instanceof SVGSVGElement) {
    const line = { stroke: style.stroke, "stroke-width": style.strokeWidth, "stroke-linecap": "round", "stroke-linejoin": "round" };
    return tag("svg", { ...place, viewBox: element.getAttribute("viewBox") ?? "", fill: "none", ...line }, element.innerHTML);
  }
  if (element instanceof HTMLInputElement) return inputOf(element, box, style);
  if (element instanceof HTMLSelectElement) {
    const arrow = {
      d: `M${Math.round(box.right - 15)} ${Math.round(box.y + box.height / 2 - 2)}l4 4 4-4`,
      fill: "none",
      stroke: style.color,
    };
    return fieldText(element.selectedOptions[0]?.text ?? "", box, style, style) + tag("path", arrow);
  }
  const children = [...element.childNodes].map((child) =>
    child instanceof Element ? markupOf(child, clipId) : child instanceof Text ? linesOf(child, style) : "",
  );
  return children.join("");
}

function inputOf(input: HTMLInputElement, box: DOMRect, style: CSSStyleDeclaration): string {
  const { x, y, width, height } = box;
  const [accent, line] = [style.getPropertyValue("--accent"), style.getPropertyValue("--line")];
  if (input.type === "checkbox")
    return tag("rect", { x, y, width, height, rx: 2, fill: input.checked ? accent : "none", stroke: style.getPropertyValue("--soft") });
  if (input.type === "range") {
    const at = 7 + ((width - 14) * (input.valueAsNumber - Number(input.min))) / (Number(input.max) - Number(input.min));
    const track = (length: number, fill: string): string => tag("rect", { x, y: y + height / 2 - 1.5, width: length, height: 3, fill });
    const thumb = { cx: x + at, cy: y + height / 2, r: 5.5, fill: style.getPropertyValue("--panel"), stroke: accent, "stroke-width": 3 };
    return track(width, line) + track(at, accent) + tag("circle", thumb);
  }
  const [text, look] = input.value === "" ? [input.placeholder, getComputedStyle(input, "::placeholder")] : [input.value, style];
  const indent = style.textAlign === "right" ? width - measure(text, look).width : 0;
  return fieldText(text, new DOMRect(x + indent, y, width, height), look, style);
}

/** The background, a border that is the same on all sides, and an inset shadow that serves as an outline or a bar. */
function boxOf({ x, y, width, height }: DOMRect, style: CSSStyleDeclaration): string {
  const [, shadow, offset = "0", spread = "0"] = /^(rgb.*\)) 0px (-?\d+)px 0px (\d+)px inset$/.exec(style.boxShadow) ?? [];
  const border = Number.parseFloat(style.borderLeftWidth) + Number(spread);
  const fill = paintOf(style.backgroundColor);
  const radius = Math.min(Number.parseFloat(style.borderTopLeftRadius), height / 2);
  const outline = {
    stroke: paintOf(shadow ?? style.borderLeftColor),
    "stroke-width": border,
    "stroke-dasharray": style.borderLeftStyle === "dashed" ? "6 4" : undefined,
  };
  const inner = { x: x + border / 2, y: y + border / 2, width: width - border, height: height - border, rx: radius || undefined };
  const bar = Number(offset);
  return [
    fill === "none" && border === 0 ? "" : `${tag("rect", { ...inner, fill, ...(border > 0 && outline) })}\n`,
    bar === 0 ? "" : tag("rect", { x, y: bar > 0 ? y : y + height + bar, width, height: Math.abs(bar), fill: shadow }),
  ].join("");
}

/** One element for each line that the browser has broken the text into. */
function linesOf(node: Text, style: CSSStyleDeclaration): string {
  const lines: { readonly start: number; end: number; readonly top: number }[] = [];
  const boxBetween = (start: number, end: number): DOMRect => {
    const range = new Range();
    range.setStart(node, start);
    range.setEnd(node, end);
    return range.getBoundingClientRect();
  };
  for (const { index } of node.data.matchAll(/\S/g)) {
    const [{ top }, line] = [boxBetween(index, index + 1), lines.at(-1)];
    if (line?.top === top) line.end = index + 1;
    else lines.push({ start: index, end: index + 1, top });
  }
  return lines.map(({ start, end }) => textOf(node.data.slice(start, end), boxBetween(start, end), style)).join("");
}

/** The text of a form field, shortened to fit. */
function fieldText(text: string, box: DOMRect, look: CSSStyleDeclaration, field: CSSStyleDeclaration): string {
  const padding = Number.parseFloat(field.paddingLeft);
  let shown = text;
  while (shown.length > 1 && measure(shown, look).width > box.width - 2 * padding - 8) shown = `${shown.slice(0, -2)}…`;
  return textOf(shown, new DOMRect(box.x + padding, box.y, measure(shown, look).width, box.height), look);
}

function measure(text: string, { fontWeight, fontSize, fontFamily }: CSSStyleDeclaration): TextMetrics {
  measuring.font = `${fontWeight} ${fontSize} ${fontFamily}`;
  return measuring.measureText(text);
}

/** `textLength` keeps the layout where the viewer has other fonts. */
function textOf(text: string, { x, y, width, height }: DOMRect, style: CSSStyleDeclaration): string {
  const { fontBoundingBoxAscent: ascent, fontBoundingBoxDescent: descent } = measure(text, style);
  const attributes = {
    x,
    y: y + (height + ascent - descent) / 2,
    textLength: width,
    lengthAdjust: "spacingAndGlyphs",
    fill: paintOf(style.color),
    "font-size": Number.parseFloat(style.fontSize),
    "font-weight": Number(style.fontWeight) >= 600 ? "bold" : undefined,
    "font-family": style.fontFamily.includes("monospace") ? MONO_FONTS : undefined,
  };
  return `${tag("text", attributes, escaped(text))}\n`;
}
