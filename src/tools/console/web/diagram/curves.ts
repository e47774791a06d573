/** A rectangle in px, relative to the map. */
export interface Box {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

type Point = readonly [x: number, y: number]
/** The four points of a cubic Bézier curve. */
export type Curve = readonly [Point, Point, Point, Point]

/** Distance in px between an arrow and the boxes that it passes. */
const CLEARANCE = 5
const LABEL_HEIGHT = 16
const LABEL_CHARACTER_WIDTH = 6.2
/** Positions along a curve at which a label is tried. */
const LABEL_POSITIONS = [0.5, 0.36, 0.64, 0.24, 0.76, 0.14, 0.86]
/** Parts of a label's width that lie left of the curve: it is centred if possible, or else touches the curve. */
const LABEL_ALIGNMENTS = [0.5, 0.1, 0.9]

const centreOf = ({ x, width }: Box): number => x + width / 2
const bottomOf = ({ y, height }: Box): number => y + height

/** Connects two boxes. A downward arrow first passes beside the rows between them, and ends with `curve`. */
export function routeBetween(
  from: Box,
  to: Box,
  boxes: readonly Box[],
): { readonly path: string; readonly curve: Curve } {
  const between = boxes.filter((each) => each.y >= bottomOf(from) && bottomOf(each) <= to.y)
  if (between.length === 0) {
    const curve = curveBetween(from, to)
    return { curve, path: `M${curve[0]} C${curve.slice(1).join(' ')}` }
  }
  const left = Math.min(...between.map(({ x }) => x)) - CLEARANCE
  const right = Math.max(...between.map(({ x, width }) => x + width)) + CLEARANCE
  const top = Math.max(bottomOf(from), Math.min(...between.map(({ y }) => y)) - CLEARANCE)
  const start = centreOf(from)
  const x = start - left < right - start ? Math.min(start, left) : Math.max(start, right)
  const y = Math.max(...between.map(bottomOf))
  const curve = curveBetween({ x, y, width: 0, height: 0 }, to)
  return {
    curve,
    path: `M${start},${bottomOf(from)} V${top} H${x} V${y} C${curve.slice(1).join(' ')}`,
  }
}

/** Connects two boxes: directly between rows, and with an arc below the boxes of one row. */
function curveBetween(from: Box, to: Box): Curve {
  const distance = centreOf(to) - centreOf(from)
  if (to.y >= bottomOf(from) || from.y >= bottomOf(to)) {
    // Each end leans towards the other box, which spreads the arrows along an edge.
    const lean = Math.tanh(distance / 300) * 0.4
    const [x1, x2] = [centreOf(from) + lean * from.width, centreOf(to) - lean * to.width]
    const [y1, y2] = to.y > from.y ? [bottomOf(from), to.y] : [from.y, bottomOf(to)]
    const bend = (y2 - y1) * 0.45
    return [
      [x1, y1],
      [x1, y1 + bend],
      [x2 - (x2 - x1) * 0.1, y2 - bend],
      [x2, y2],
    ]
  }
  // Arcs nest: longer ones, and those that point left, start nearer the centre and run deeper.
  const level = (Math.abs(distance) > from.width * 1.9 ? 2 : 0) + (distance < 0 ? 1 : 0)
  const lean = Math.sign(distance) * (0.3 - level * 0.12)
  const [x1, x2] = [centreOf(from) + lean * from.width, centreOf(to) - lean * to.width]
  const y = bottomOf(from) + 19 + level * 13
  return [
    [x1, bottomOf(from)],
    [x1 + (x2 - x1) * 0.1, y],
    [x2 - (x2 - x1) * 0.1, y],
    [x2, bottomOf(to)],
  ]
}

/** Returns the SVG transform that puts a right-pointing arrowhead at the end of a curve. */
export function headOf(curve: Curve): string {
  const [[x1, y1], [x2, y2]] = [pointAt(curve, 0.92), curve[3]]
  return `translate(${x2} ${y2}) rotate(${(Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI})`
}

/** Finds a place on a curve where a label covers none of the other boxes. */
export function placeLabel(curve: Curve, text: string, taken: readonly Box[]): Box | undefined {
  const [width, height] = [text.length * LABEL_CHARACTER_WIDTH + 12, LABEL_HEIGHT]
  const points = LABEL_POSITIONS.map((t) => pointAt(curve, t))
  return LABEL_ALIGNMENTS.flatMap((part) =>
    points.map(([x, y]) => ({
      x: Math.max(0, x - width * part),
      y: y - height / 2,
      width,
      height,
    })),
  ).find((box) => !taken.some((other) => overlaps(box, other)))
}

function pointAt(curve: Curve, t: number): Point {
  const weights = [(1 - t) ** 3, 3 * (1 - t) ** 2 * t, 3 * (1 - t) * t ** 2, t ** 3]
  const along = (axis: 0 | 1) => curve.reduce((sum, point, i) => sum + point[axis] * weights[i]!, 0)
  return [along(0), along(1)]
}

const overlaps = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < bottomOf(b) && b.y < bottomOf(a)
