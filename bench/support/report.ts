/** Measurements of one round, by name. */
export type Figures = Readonly<Record<string, number>>

/** Returns NaN if there are no values. */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}

/** Rounds to three significant digits, or to an integer from 100. */
export const rounded = (value: number): string =>
  value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(3)))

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

  /** Adds and prints one round's measurements. */
  add(broker: string, figures: Figures): void {
    for (const [name, figure] of Object.entries(figures)) {
      checkFigure(`${broker}: ${name}`, figure)
    }
    this.#rounds.set(broker, [...(this.#rounds.get(broker) ?? []), figures])
    const text = Object.entries(figures).map(([key, value]) => `${key} ${rounded(value)}`)
    console.log(`${broker}: ${text.join('; ')}`)
  }

  /** Returns a Markdown table of the medians and the first broker's ratio to each of the others. */
  table(): string {
    const brokers = [...this.#rounds.keys()]
    const [ours = [], ...others] = this.#rounds.values()
    const ratios = others.length === 1 ? ['ratio'] : brokers.slice(1).map((name) => `to ${name}`)
    const names = [...new Set(ours.flatMap((round) => Object.keys(round)))]
    const lines = names.map((name) => {
      const of = (rounds: readonly Figures[]) => median(rounds.flatMap((each) => each[name] ?? []))
      const figures = [ours, ...others].map(of)
      const toOthers = figures.slice(1).map((figure) => (figures[0]! / figure).toFixed(2))
      return row([name, ...figures.map(rounded), ...toOthers])
    })
    const columns = [...brokers, ...ratios]
    return [row(['', ...columns]), row(['---', ...columns.map(() => '---:')]), ...lines].join('\n')
  }
}
