/** Measurements of one round, by name. */
export type Figures = Readonly<Record<string, number>>

/** Returns NaN if there are no values. */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}

/** Rounds to three significant digits, or to an integer from 100. */
export const rounded = (value: number): string =>
  value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(3)))

/** Formats the median, followed by the lowest and the highest of several values. */
function withRange(values: readonly number[]): string {
  const middle = rounded(median(values))
  if (values.length < 2) return middle
  return `${middle} (${rounded(Math.min(...values))}–${rounded(Math.max(...values))})`
}

export interface TableOptions {
  /** The brokers that get a ratio column (default: all others). */
  readonly peers?: readonly string[]
  /** Selects the measurements by name (default: all). */
  readonly rows?: RegExp
}

const row = (cells: readonly string[]): string =>
  `| ${cells.map((cell) => (cell === 'NaN' ? '' : cell)).join(' | ')} |`

/** @throws Error if the value is not finite, which indicates a broken benchmark */
export function checkFigure(name: string, figure: number): void {
  if (!Number.isFinite(figure)) throw new Error(`${name} is ${figure}`)
}

/** Collects the measurements of all brokers and rounds. */
export class Report {
  /** By broker name, in order of first appearance. */
  readonly #rounds = new Map<string, Figures[]>()

  get isEmpty(): boolean {
    return this.#rounds.size === 0
  }

  has(broker: string): boolean {
    return this.#rounds.has(broker)
  }

  /** Adds and prints one round's measurements. */
  add(broker: string, figures: Figures): void {
    for (const [name, figure] of Object.entries(figures)) {
      checkFigure(`${broker}: ${name}`, figure)
    }
    this.#rounds.getOrInsert(broker, []).push(figures)
    const text = Object.entries(figures).map(([key, value]) => `${key} ${rounded(value)}`)
    console.log(`${broker}: ${text.join('; ')}`)
  }

  /** Returns a Markdown table of the medians and ranges, and of the first broker's ratio to the others. */
  table({ peers, rows = /./ }: TableOptions = {}): string {
    const brokers = [...this.#rounds.keys()]
    const [ours = '', ...others] = brokers
    const compared = others.filter((broker) => peers?.includes(broker) ?? true)
    const names = new Set(this.#rounds.get(ours)?.flatMap((round) => Object.keys(round)))
    const lines: string[] = []
    for (const name of names) {
      if (!rows.test(name)) continue
      const cells = brokers.map((broker) => withRange(this.#values(broker, name)))
      const ourMedian = median(this.#values(ours, name))
      const ratios = compared.map((broker) => ourMedian / median(this.#values(broker, name)))
      lines.push(row([name, ...cells, ...ratios.map((ratio) => ratio.toFixed(2))]))
    }
    const columns = [...brokers, ...compared.map((broker) => `ratio to ${broker}`)]
    return [row(['', ...columns]), row(['---', ...columns.map(() => '---:')]), ...lines].join('\n')
  }

  #values(broker: string, name: string): number[] {
    return this.#rounds.get(broker)!.flatMap((round) => round[name] ?? [])
  }
}
